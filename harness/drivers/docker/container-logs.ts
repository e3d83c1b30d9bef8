import { once } from "node:events";
import { createWriteStream } from "node:fs";
import path from "node:path";
import { pipeline } from "node:stream/promises";
import type Dockerode from "dockerode";
import { dockerRequest } from "./docker-request.ts";

const HEADER_BYTES = 8;

/** The last lines of a container's stdout and stderr since a time, with timestamps. @throws HarnessError. */
export async function outputOf(
  container: Dockerode.Container,
  sinceMs: number,
  lines: number,
): Promise<string> {
  const wanted = {
    stdout: true,
    stderr: true,
    timestamps: true,
    since: sinceMs / 1_000,
    tail: lines,
  };
  const bytes = await dockerRequest(`read the logs of ${container.id}`, container.logs(wanted));
  // Unless the container has a terminal, each chunk starts with the number of its stream and its length.
  if (!Buffer.isBuffer(bytes) || (bytes[0] ?? 0) > 2) return String(bytes);
  const chunks: Buffer[] = [];
  for (let at = 0; at + HEADER_BYTES <= bytes.length; ) {
    const end = at + HEADER_BYTES + bytes.readUInt32BE(at + 4);
    chunks.push(bytes.subarray(at + HEADER_BYTES, end));
    at = end;
  }
  return Buffer.concat(chunks).toString("utf8");
}

/**
 * Copies files from a container, which may have exited, into `folder` under their base names. Of a folder, it copies all
 * files. Skips what does not exist, and never rejects.
 */
export async function copyFiles(
  container: Dockerode.Container,
  files: readonly string[],
  folder: string,
  flags: "a" | "w" = "w",
): Promise<void> {
  const copy = async (file: string): Promise<void> => {
    const archive = (await import("tar-stream")).extract();
    archive.on("entry", ({ name, type }, content, next) => {
      const target = path.join(folder, path.posix.basename(name));
      const done =
        type === "file"
          ? pipeline(content, createWriteStream(target, { flags }))
          : once(content.resume(), "end");
      done.then(() => next(), next);
    });
    await pipeline(await container.getArchive({ path: file }), archive);
  };
  await Promise.allSettled(files.map((file) => dockerRequest(`copy ${file}`, copy(file))));
}
