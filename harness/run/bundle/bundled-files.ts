import { existsSync, lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { RunFolder } from "../folder/run-folder.ts";

/**
 * The text files of a run folder that a bundle has, relative to that folder. It never has the nodes' data, recorded
 * messages, or what a link points to. The verdict is written last and can be rewritten, so it is not listed.
 */
export function bundledFiles({ path }: RunFolder): readonly string[] {
  const inside = (folder: string): readonly string[] =>
    lstatSync(join(path, folder), { throwIfNoEntry: false })?.isDirectory()
      ? readdirSync(join(path, folder))
          .sort()
          .map((name) => `${folder}/${name}`)
      : [];
  return [
    "plan.json",
    "system.json",
    ...inside("definition"),
    ...inside("nodes").flatMap(inside),
    "log-lines.jsonl",
    "history.jsonl",
  ].filter((file) => existsSync(join(path, file)) && lstatSync(join(path, file)).isFile());
}
