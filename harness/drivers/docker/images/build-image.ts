import { Readable } from "node:stream";
import type Docker from "dockerode";
import { HarnessError, messageOf } from "../../../core/errors.ts";
import type { Daemon } from "../daemon.ts";
import { dockerRequest, statusOf } from "../docker-request.ts";
import { type ContextFile, tarOf } from "./build-context.ts";
import { type DaemonEvent, followEvents } from "./daemon-events.ts";

/** Receives human-readable progress lines. */
export type OnProgress = (line: string) => void;

export interface ImageOptions {
  readonly daemon: Daemon;
  readonly onProgress: OnProgress;
  /** Aborts the work in progress. */
  readonly signal?: AbortSignal;
}

export interface Build {
  /** `faultline-tools:0123456789ab`. */
  readonly tag: string;
  /** Must include a file named `Dockerfile`. */
  readonly files: readonly ContextFile[];
  readonly target?: string;
  readonly args: Readonly<Record<string, string>>;
  readonly onProgress: OnProgress;
  /** Aborts the build. */
  readonly signal?: AbortSignal | undefined;
}

const LAST_LINES = 15;
const MAX_COMMAND_CHARS = 70;

/**
 * Builds and tags an image, and leaves no container behind even on failure. If several processes build the same image
 * concurrently, the first keeps the tag and the others remove their result. Two builds that finish simultaneously leave
 * one untagged image, which is removed later with the other labeled images.
 * @throws HarnessError with the last lines of the build's output.
 */
export async function buildImage(docker: Docker, build: Build): Promise<void> {
  const output: string[] = [];
  const id = await run(docker, build, output).catch((thrown: unknown) => {
    throw failure(build.tag, output, thrown);
  });
  const first = await imageId(docker, build.tag);
  if (first === null) await tag(docker, id, build.tag);
  else if (first !== id)
    await docker
      .getImage(id)
      .remove()
      .catch(() => {});
}

/** The id of an image, or null if no image has this name. */
export async function imageId(docker: Docker, name: string): Promise<string | null> {
  try {
    return (await dockerRequest(`inspect image ${name}`, docker.getImage(name).inspect())).Id;
  } catch (thrown) {
    if (statusOf(thrown) === 404) return null;
    throw thrown;
  }
}

async function run(docker: Docker, build: Build, output: string[]): Promise<string> {
  const startMs = performance.now();
  let id = "";
  const onEvent = (event: DaemonEvent): void => {
    if (event.aux?.ID !== undefined) id = event.aux.ID;
    const line = event.stream?.trim();
    if (!line) return;
    output.push(line);
    const step = /^(?:\[.*?\] )?Step (\d+)\/(\d+) ?: (.*)/i.exec(line);
    if (step === null) return;
    const seconds = Math.round((performance.now() - startMs) / 1_000);
    const command = step[3]?.replace(/\s+/g, " ").slice(0, MAX_COMMAND_CHARS);
    build.onProgress(`${build.tag}: step ${step[1]} of ${step[2]}, ${seconds} s: ${command}`);
  };
  const stream = await docker.buildImage(Readable.from([await tarOf(build.files)]), {
    buildargs: { ...proxyArgs(), ...build.args },
    forcerm: true,
    ...(build.target !== undefined && { target: build.target }),
    ...(build.signal && { abortSignal: build.signal }),
  });
  await followEvents(stream, onEvent);
  if (id === "") throw new Error("the Docker daemon did not report the image id");
  return id;
}

/** Docker predefines these build arguments, and they do not affect the resulting image. */
function proxyArgs(): Record<string, string> {
  const names = ["http_proxy", "https_proxy", "no_proxy"].flatMap((n) => [n, n.toUpperCase()]);
  return Object.fromEntries(
    names.flatMap((name) => {
      const value = process.env[name];
      return value ? [[name, value]] : [];
    }),
  );
}

async function tag(docker: Docker, id: string, name: string): Promise<void> {
  const [repo = "", tag = ""] = name.split(":");
  await dockerRequest(`tag image ${name}`, docker.getImage(id).tag({ repo, tag }));
}

function failure(tag: string, output: readonly string[], cause: unknown): HarnessError {
  const lines = output.flatMap((text) => text.split("\n")).slice(-LAST_LINES);
  const text = lines.map((line) => `\n    ${line}`).join("");
  const hint = hintFor([...lines, messageOf(cause)].join("\n"));
  return new HarnessError(`Building ${tag} failed: ${messageOf(cause).trim()}${text}`, {
    hint,
    cause,
  });
}

const NO_NETWORK =
  /Temporary failure resolving|Could not resolve|Failed to fetch|Unable to fetch|Unable to locate package|Could not connect/i;

function hintFor(text: string): string {
  if (/no space left/i.test(text))
    return "The Docker host's disk is full. Free space with `faultline heal --images` and `docker system prune`.";
  if (NO_NETWORK.test(text))
    return (
      "Containers cannot reach the Debian mirrors. Check the Docker daemon's DNS settings (/etc/resolv.conf, " +
      "`dockerd --dns`), or set http_proxy and https_proxy, which are passed to builds."
    );
  return "Try again with `faultline doctor --fix`.";
}
