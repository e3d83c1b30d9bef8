// Where programs write the JSON lines of the Antithesis SDKs. `run/assertions/` reads them.
import { chmodSync, mkdirSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";

export const SDK_FILE = "sdk.jsonl";
/** In a node's folder. It has one folder for each start of the node. */
export const ASSERTIONS_FOLDER = "assertions";
/** An SDK that finds this library sends its lines there, and not to the file. */
export const VOIDSTAR = "/usr/lib/libvoidstar.so";
/** An empty file in a node's {@link ASSERTIONS_FOLDER}. It says that the node's container has {@link VOIDSTAR}. */
export const VOIDSTAR_MARK = "has-libvoidstar";

/**
 * How the lines get into a folder, which is named after this. `start`: the node writes them there. `copy`: they are
 * copied from a container, with a delay. `earlier`: a container that was already running wrote them before the run.
 */
export type OutputKind = "start" | "copy" | "earlier";

/** An SDK reads the first variable, and a program without an SDK reads the second. */
export function sdkVariables(folder: string): Readonly<Record<string, string>> {
  return { ANTITHESIS_SDK_LOCAL_OUTPUT: `${folder}/${SDK_FILE}`, ANTITHESIS_OUTPUT_DIR: folder };
}

/** Many SDK versions truncate their file, so each start needs its own folder. It is not on the disk that gets faults. */
export function newOutputFolder(nodeFolder: string, kind: OutputKind): string {
  const parent = resolve(nodeFolder, ASSERTIONS_FOLDER);
  mkdirSync(parent, { recursive: true });
  const folder = join(parent, `${kind}-${readdirSync(parent).length + 1}`);
  mkdirSync(folder, { recursive: true });
  // A server may run as another user.
  chmodSync(folder, 0o777);
  return folder;
}
