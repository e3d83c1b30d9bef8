import { statSync } from "node:fs";
import path from "node:path";

/** Whether the folder is a mount point. If it is not, operations on it would affect the Docker host's disk. */
export function isMounted(folder: string): boolean {
  return statSync(folder).dev !== statSync(path.dirname(folder)).dev;
}
