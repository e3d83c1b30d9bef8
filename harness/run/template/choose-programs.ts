import { basename, dirname } from "node:path";
import type { ProgramFile } from "../../cluster/program-host.ts";
import { UsageError } from "../../core/errors.ts";
import { groupBy } from "../../core/history/history.ts";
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
  const all = programsAmong(files, log);
  const templates = groupBy(all, ({ path }) => dirname(path));
  for (const program of all) requireExecutable(program);
  if (templates.size === 0) requireDriver(folder, []);
  for (const [template, programs] of templates) requireDriver(template, programs);
  const chosen = chooseWithin(rng.pick([...templates.values()]), rng, seed);
  const chosenNames = chosen.map(({ name }) => name);
  if (chosen.length < all.length)
    log(`This seed runs ${chosen.length} of ${all.length} programs: ${chosenNames.join(", ")}.`);
  const finals = new Set(all.map(({ name }) => name).filter(isFinal));
  return { chosen, unchosen: [...finals].filter((name) => !chosenNames.includes(name)) };
}

function programsAmong(
  files: readonly ProgramFile[],
  log: (message: string) => void,
): readonly Program[] {
  const programs: Program[] = [];
  for (const file of files.toSorted((a, b) => compareTexts(a.path, b.path))) {
    const name = basename(file.path);
    if ([name, basename(dirname(file.path))].some((it) => it.startsWith("helper_"))) continue;
    const kind = programKindOf(name);
    if (kind) programs.push({ ...file, name, kind });
    else if (file.isExecutable)
      log(
        `Warning: ${file.path} does not run, because its name starts with none of ${PREFIXES} and helper_.`,
      );
  }
  // The subfolders of a template are no templates. They may have sources or caches with the same names.
  const folders = new Set(programs.map(({ path }) => dirname(path)));
  return programs.filter(({ path }) => !folders.has(dirname(dirname(path))));
}

function requireExecutable({ container, isExecutable, path }: Program): void {
  if (isExecutable) return;
  const place = container ? ` in ${container}` : "";
  throw new UsageError(`The program ${path}${place} is not executable`, {
    hint: `Run chmod +x ${shellWord(path)}. If it is not meant to run, start its name with helper_.`,
  });
}

function requireDriver(template: string, programs: readonly Program[]): void {
  if (programs.some(({ kind, name }) => isDriver(name) || kind === "anytime")) return;
  throw new UsageError(`The test template ${template} has no driver`, {
    hint: "Add an executable whose name starts with parallel_driver_, serial_driver_ or singleton_driver_.",
  });
}

function chooseWithin(template: readonly Program[], rng: Random, seed: number): readonly Program[] {
  const shuffled = rng.shuffle(template);
  const first = shuffled.find(({ kind }) => kind === "first");
  const driver = shuffled.find(({ name }) => isDriver(name));
  const finals = template.filter(({ name }) => isFinal(name));
  const final = finals[seed % finals.length];
  return template.filter((it) => {
    if (isFinal(it.name)) return it === final;
    if (it.kind === "first") return it === first;
    if (!isDriver(it.name)) return true;
    return driver?.kind === "singleton_driver" ? it === driver : it.kind !== "singleton_driver";
  });
}
