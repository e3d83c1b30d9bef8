import { createReadStream } from "node:fs";
import { join } from "node:path";
import { readNodeCommand } from "../../cluster/server/command-file.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { RunFolder } from "../folder/run-folder.ts";
import type { Declared } from "../folder/system-facts.ts";
import { bundledFiles } from "./bundled-files.ts";
import { kindOf, type Project } from "./project-files.ts";
import { readPlacedSecrets } from "./secret-places.ts";
import {
  mentions,
  Redactor,
  type Secret,
  secretsAmong,
  secretsInCommand,
  secretsInText,
} from "./secrets.ts";

/** Passwords that servers come with. A client may have one built in. */
const DEFAULT_PASSWORDS = /^(?:postgres|mysql|redis|root|admin|guest|cassandra)$/;
const WORD = /^[A-Za-z]{1,11}$/;
/** Long and random enough to be searched for in other places. */
const DISTINCT = /^(?=.*\d)(?=.*[A-Za-z])\S{12,}$/;
/** Each known value is a pass over all text. Session cookies can be countless, and their form removes them anyway. */
const MAX_FROM_LOGS = 200;
const CHUNK_BYTES = 4 * 1024 * 1024;

/**
 * Finds the secrets of a run. One that is recognized in one place, such as a command line, is removed from all others too.
 * @returns as `needed` the secrets without which the run would not replay, such as a password that is also a role's name.
 */
export async function findSecrets(
  folder: RunFolder,
  plan: Plan,
  { files }: Project,
  { settings, strictSettings }: Declared,
  extra: readonly Secret[],
): Promise<{ readonly removable: readonly Secret[]; readonly needed: readonly Secret[] }> {
  const commands = plan.nodes.map((it) => readNodeCommand(join(folder.nodesPath, it))?.command);
  const sources = [...files].map(([file, { bytes }]) => [String(bytes), kindOf(file)] as const);
  const found = [
    ...readPlacedSecrets(folder),
    ...secretsAmong(process.env),
    ...secretsAmong(settings),
    ...[...commands, plan.binary?.args].flatMap((words) => secretsInCommand(words ?? [])),
    ...sources.flatMap(([text, kind]) => secretsInText(text, kind === "source")),
  ];
  for (const [text] of sources) found.push(...(await scanned(text)));
  const logged = new Map<string, Secret>();
  for (const file of bundledFiles(folder).filter((it) => !it.startsWith("definition/")))
    for await (const text of linesOf(join(folder.path, file))) {
      found.push(...(await scanned(text)));
      for (const it of file.startsWith("nodes/") ? secretsInText(text) : [])
        if (logged.size < MAX_FROM_LOGS && DISTINCT.test(it.value)) logged.set(it.value, it);
    }

  const fixed = { ...plan, settings: strictSettings.map((it) => settings[it]), reproduce: "" };
  const names = stringsIn([{ ...fixed, binary: plan.binary?.path }, Object.keys(plan.roles ?? {})]);
  const otherUses = sources.map(([text, kind]) => new Redactor([]).text(text, kind)).join("\n");
  const isName = ({ value }: Secret): boolean => names.some((it) => mentions(it, value));
  const isCommon = ({ value }: Secret): boolean =>
    DEFAULT_PASSWORDS.test(value) || (WORD.test(value) && mentions(otherUses, value));
  const all = [...extra, ...found, ...logged.values()];
  const isNeeded = (it: Secret): boolean => isName(it) || (!extra.includes(it) && isCommon(it));
  return { removable: all.filter((it) => !isNeeded(it)), needed: all.filter(isNeeded) };
}

/** The keys and tokens that secretlint recognizes. */
async function scanned(content: string): Promise<readonly Secret[]> {
  const { lintSource } = await import("@secretlint/core");
  const preset = await import("@secretlint/secretlint-rule-preset-recommend");
  // The URL rules report a whole URL, of which only the password must go. The others need files, or hide findings.
  const rules = preset.rules
    .filter(({ meta }) => !/basicauth|connection-string|gcp|filter-comments/.test(meta.id))
    .map((rule) => ({ id: rule.meta.id, rule }));
  const { messages } = await lintSource({
    source: { content, filePath: "log", contentType: "text" },
    options: { config: { rules }, noPhysicFilePath: true },
  });
  return messages.flatMap(({ data, messageId: name }) =>
    stringsIn(data)
      .filter((it) => DISTINCT.test(it))
      .map((value) => ({ name, value })),
  );
}

/** Many whole lines at a time, because a history can be larger than a string. */
async function* linesOf(path: string): AsyncIterable<string> {
  let rest = "";
  for await (const chunk of createReadStream(path, {
    encoding: "utf8",
    highWaterMark: CHUNK_BYTES,
  })) {
    const text = `${rest}${chunk}`;
    rest = text.slice(text.lastIndexOf("\n") + 1);
    yield text;
  }
}

function stringsIn(value: unknown): readonly string[] {
  return typeof value === "string" ? [value] : Object.values(value ?? {}).flatMap(stringsIn);
}
