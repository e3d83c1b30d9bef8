import { existsSync } from "node:fs";
import path from "node:path";

/** Whether a shell on this machine would find a program by this name or path. */
export function isProgramHere(program: string): boolean {
  if (program.includes(path.sep)) return existsSync(program);
  const folders = (process.env.PATH ?? "").split(path.delimiter);
  return folders.some((folder) => existsSync(path.join(folder, program)));
}
