import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { z } from "zod";
import { readNodeCommand } from "../../cluster/server/command-file.ts";
import { makeFolder, writeWhole } from "../../core/files/files.ts";
import type { SystemFacts } from "../../report/run-data.ts";
import { REDACTED } from "../bundle/secrets.ts";
import type { Case } from "../case.ts";
import type { RunFolder } from "./run-folder.ts";

const DEFINITION_FOLDER = "definition";

const strings = z.array(z.string()).readonly();
const declaredSchema = z.object({
  settings: z.record(z.string(), z.string()),
  /** The settings that accept only certain values. */
  strictSettings: strings,
  claim: z.object({ models: strings, assumptions: z.string(), sources: strings }).nullable(),
});

/** The settings and the claim of a run's system: system.json. */
export type Declared = Readonly<z.infer<typeof declaredSchema>>;

/**
 * Copies the file that defines a user's system into the run folder, because the original will change. Also stores what
 * it declares, because later commands do not load it.
 * @throws HarnessError if the copy cannot be written.
 */
export function saveDefinition(folder: RunFolder, testCase: Case): void {
  const { system } = testCase;
  const file = system.config ?? system.definedIn;
  if (file === undefined || !existsSync(file)) return;
  // A test runner would otherwise find the copy of a test file, and run it.
  const name = /\.(test|spec)\./.test(basename(file)) ? `${basename(file)}.txt` : basename(file);
  makeFolder(join(folder.path, DEFINITION_FOLDER));
  writeWhole(join(folder.path, DEFINITION_FOLDER, name), readFileSync(file));
  writeWhole(folder.file("system.json"), `${JSON.stringify(declaredIn(folder, testCase))}\n`);
}

/** What the run stored, or else what the system declares now. */
export function declaredIn(
  folder: RunFolder,
  { plan, system }: Pick<Case, "plan" | "system">,
): Declared {
  try {
    return declaredSchema.parse(JSON.parse(readFileSync(folder.file("system.json"), "utf8")));
  } catch {
    // Built-in systems and the runs of earlier releases have no such file.
  }
  const defaults = Object.fromEntries(system.settings.map(({ initial, name }) => [name, initial]));
  const settings = { ...defaults, ...plan.settings };
  const isStrict = (name: string): boolean => {
    try {
      system.checkSettings({ ...plan.settings, [name]: REDACTED }, plan.serverVersion);
      return false;
    } catch {
      return true;
    }
  };
  const {
    assumptions,
    models,
    sources = [],
  } = system.claimOf(plan.settings, plan.workload, plan.serverVersion);
  const claim = models === null ? null : { models, assumptions, sources };
  return { settings, strictSettings: Object.keys(settings).filter(isStrict), claim };
}

/** What a report says about the system: its settings, its guarantee, and how its nodes were started. */
export function systemFactsOf(
  folder: RunFolder,
  { plan, system }: Pick<Case, "plan" | "system">,
): SystemFacts {
  const { claim, settings } = declaredIn(folder, { plan, system });
  const definitions = join(folder.path, DEFINITION_FOLDER);
  const [definition] = existsSync(definitions) ? readdirSync(definitions) : [];
  return {
    settings,
    claim,
    commands: plan.nodes.flatMap((node) => {
      const started = readNodeCommand(join(folder.nodesPath, node));
      return started === null ? [] : [{ node, ...started }];
    }),
    definitionFile: definition === undefined ? null : `${DEFINITION_FOLDER}/${definition}`,
  };
}
