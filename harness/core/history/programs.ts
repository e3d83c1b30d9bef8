// How the programs of a test template appear in a history. The `f` of an operation is the program's file name.

/** The start of a program's name, before an underscore, says when the program runs. */
export const PROGRAM_KINDS = [
  "first",
  "parallel_driver",
  "serial_driver",
  "singleton_driver",
  "anytime",
  "eventually",
  "finally",
] as const;
export type ProgramKind = (typeof PROGRAM_KINDS)[number];

export function programKindOf(name: string): ProgramKind | undefined {
  return PROGRAM_KINDS.find((kind) => name.startsWith(`${kind}_`));
}

export function isDriver(name: string): boolean {
  return programKindOf(name)?.endsWith("driver") ?? false;
}

/** A final program may destroy data, so a run has only one. */
export function isFinal(name: string): boolean {
  const kind = programKindOf(name);
  return kind === "eventually" || kind === "finally";
}

/** Of a run's programs, those that put load on the system: the drivers, or else the `anytime_` programs. */
export function loadPrograms(names: readonly string[]): readonly string[] {
  return names.filter(names.some(isDriver) ? isDriver : (it) => programKindOf(it) === "anytime");
}
