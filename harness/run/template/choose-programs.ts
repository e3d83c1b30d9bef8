import { basename, dirname } from "node:path";
import type { ProgramFile } from "../../cluster/program-host.ts";
import { UsageError } from "../../core/errors.ts";
import {
  isDriver,
  isFinal,
  PROGRAM_KINDS,
  type ProgramKind,
  programKindOf,
} from "../../core/history/programs.ts";
import type { Random } from "../../core/random.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { compareTexts } from "../../core/values/text-order.ts";

export interface Program extends ProgramFile {
  readonly name: string;
  readonly kind: ProgramKind;
}

const PREFIXES = PROGRAM_KINDS.map((kind) => `${kind}_`).join(", ");

/**
 * The programs of one run, by Antithesis's rules: one template, one of its `first_` programs, either one singleton
 * driver or all other drivers, and one final program. Consecutive seeds take the final programs in turn.
 * @returns also the names of the other final programs.
 * @throws UsageError if a program is not executable, or if a template has nothing to run under faults.
 */
export function choosePrograms(
  files: readonly ProgramFile[],
  folder: string,
  { rng, seed }: { readonly rng: Random; readonly seed: number },
  log: (message: string) => void,
): { readonly chosen: readonly Program[]; readonly unchosen: readonly string[] } {
  const used = files
    .filter(
      ({ path }) =>
        !path
          .split("/")
          .slice(-2)
          .some((it) => it.startsWith("helper_")),
    )
    .sort((a, b) => compareTexts(a.path, b.path));
  const named = used.flatMap((file): Program[] => {
    const name = basename(file.path);
    const kind = programKindOf(name);
    if (!kind && file.isExecutable)
      log(
        `Warning: ${file.path} does not run, because its name starts with none of ${PREFIXES} and helper_.`,
      );
    return kind ? [{ ...file, name, kind }] : [];
  });
  // The subfolders of a template are no templates. They may have sources or caches with the same names.
  const all = named.filter(
    ({ path }) => !named.some((it) => dirname(it.path) === dirname(dirname(path))),
  );
  for (const { container, isExecutable, path } of all)
    if (!isExecutable)
      throw new UsageError(
        `The program ${path}${container ? ` in ${container}` : ""} is not executable`,
        {
          hint: `Run chmod +x ${shellWord(path)}. If it is not meant to run, start its name with helper_.`,
        },
      );
  const templates = [...new Set(all.map(({ path }) => dirname(path)))];
  const programsIn = (template: string) => all.filter(({ path }) => dirname(path) === template);
  for (const template of templates.length > 0 ? templates : [folder])
    if (!programsIn(template).some(({ kind, name }) => isDriver(name) || kind === "anytime"))
      throw new UsageError(`The test template ${template} has no driver`, {
        hint: "Add an executable whose name starts with parallel_driver_, serial_driver_ or singleton_driver_.",
      });
  const own = programsIn(rng.pick(templates));
  const shuffled = rng.shuffle(own);
  const first = shuffled.find(({ kind }) => kind === "first");
  const driver = shuffled.find(({ name }) => isDriver(name));
  const finals = own.filter(({ name }) => isFinal(name));
  const final = finals[seed % finals.length];
  const chosen = own.filter((it) => {
    if (isFinal(it.name)) return it === final;
    if (!isDriver(it.name)) return it.kind !== "first" || it === first;
    return driver?.kind === "singleton_driver" ? it === driver : it.kind !== "singleton_driver";
  });
  if (chosen.length < all.length)
    log(
      `This seed runs ${chosen.length} of ${all.length} programs: ${chosen.map(({ name }) => name).join(", ")}.`,
    );
  const names = [...new Set(all.map(({ name }) => name))];
  return { chosen, unchosen: names.filter((it) => isFinal(it) && it !== final?.name) };
}
