// Faultline cannot mount a folder into a container that is already running, so it copies the SDKs' output instead.

import { appendFileSync } from "node:fs";
import { join, posix } from "node:path";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import type Dockerode from "dockerode";
import { newOutputFolder, SDK_FILE } from "../../../cluster/common/sdk-output.ts";
import { SerialQueue } from "../../../cluster/common/serial-queue.ts";
import { messageOf } from "../../../core/errors.ts";
import { dockerRequest, statusOf } from "../docker-request.ts";
import { markVoidstar } from "../voidstar.ts";

/** Each copy transfers the whole file. */
export const COPY_EVERY_MS = 500;
const MAX_MEBIBYTES = 64;

/** The file to which the container's own processes write, or null if its environment names none. */
export async function sdkFileOf(container: Dockerode.Container): Promise<string | null> {
  const { Env, WorkingDir } = (await dockerRequest("inspect a container", container.inspect()))
    .Config;
  const variable = (name: string) =>
    Env?.find((it) => it.startsWith(`${name}=`))?.slice(name.length + 1);
  const folder = variable("ANTITHESIS_OUTPUT_DIR");
  const file = variable("ANTITHESIS_SDK_LOCAL_OUTPUT") || (folder && `${folder}/${SDK_FILE}`);
  return file ? posix.resolve("/", WorkingDir, file) : null;
}

/** The content of a file, also in a stopped container. Null if it does not exist. @throws if it is too large. */
export async function readIn(container: Dockerode.Container, path: string): Promise<Buffer | null> {
  const read = async (): Promise<Buffer | null> => {
    let content: Buffer | null = null;
    const archive = (await import("tar-stream")).extract();
    archive.on("entry", ({ size }, stream, next) => {
      if (size > MAX_MEBIBYTES * 2 ** 20)
        return next(new Error(`it exceeds the limit of ${MAX_MEBIBYTES} MiB`));
      buffer(stream).then((bytes) => {
        content = bytes;
        next();
      }, next);
    });
    await pipeline(await container.getArchive({ path }), archive);
    return content;
  };
  return dockerRequest(`copy ${path}`, read()).catch((thrown: unknown) => {
    if (statusOf(thrown) === 404) return null;
    throw thrown;
  });
}

/**
 * Returns a function that appends the file's new bytes to the copy in a folder, and says whether the file exists. The
 * copy keeps the lines that a new process has erased.
 */
export function copier(
  container: Dockerode.Container,
  path: string,
): (folder: string) => Promise<boolean> {
  const queue = new SerialQueue();
  let known: Buffer = Buffer.alloc(0);
  return (folder) =>
    queue.take(async () => {
      const bytes = await readIn(container, path);
      if (bytes === null) return false;
      const added = bytes.subarray(0, known.length).equals(known)
        ? bytes.subarray(known.length)
        : bytes;
      if (added.length > 0) appendFileSync(join(folder, SDK_FILE), added);
      known = bytes;
      return true;
    });
}

export interface SdkCopy {
  /** Copies the new lines now. Call this before a restart, which may erase them. */
  update(): Promise<unknown>;
  close(): Promise<unknown>;
}

/** Keeps copying what a container's own processes assert. Null if they have no file. */
export async function copySdkOutput(
  container: Dockerode.Container,
  nodeFolder: string,
  onError: (why: string) => void,
): Promise<SdkCopy | null> {
  const path = await sdkFileOf(container);
  if (path === null) return null;
  await markVoidstar(container, nodeFolder);
  const copyTo = copier(container, path);
  await copyTo(newOutputFolder(nodeFolder, "earlier"));
  const folder = newOutputFolder(nodeFolder, "copy");
  // A copy can fail while the file changes or the container stops. The last one reports a lasting error.
  const update = () => copyTo(folder).catch(() => {});
  const timer = setTimeout(() => update().then(() => timer.refresh()), COPY_EVERY_MS).unref();
  return {
    update,
    close() {
      clearTimeout(timer);
      return copyTo(folder)
        .catch(() => copyTo(folder))
        .catch((thrown) => onError(messageOf(thrown)));
    },
  };
}
