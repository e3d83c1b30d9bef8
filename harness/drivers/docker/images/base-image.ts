import type Docker from "dockerode";
import { HarnessError, messageOf } from "../../../core/errors.ts";
import { shellWord } from "../../../core/text/shell-word.ts";
import type { Daemon } from "../daemon.ts";
import { dockerRequest } from "../docker-request.ts";
import { type ImageOptions, imageId } from "./build-image.ts";
import { followEvents } from "./daemon-events.ts";

/** Debian with Node.js. */
export interface BaseImage {
  readonly name: string;
  readonly id: string;
}

/** The repository of base images built from this machine's package sources. */
export const OWN_BASE = "faultline-base";
/** The base image to pull if a registry is reachable. */
const REGISTRY_BASE = "node:22-bookworm-slim";
/** How long a pull may go without progress. */
const SILENCE_MS = 20_000;

/**
 * Finds a base image without pulling: FAULTLINE_BASE_IMAGE, then the newest locally built base, then the official
 * Node.js image. Returns null if none is present.
 * @throws HarnessError if FAULTLINE_BASE_IMAGE names an image that the daemon does not have.
 */
export async function localBase({ docker, platform }: Daemon): Promise<BaseImage | null> {
  const wanted = process.env.FAULTLINE_BASE_IMAGE;
  if (wanted) {
    const id = await imageId(docker, wanted);
    if (id !== null) return { name: wanted, id };
    throw new HarnessError(
      `The Docker daemon has no image ${wanted} (from FAULTLINE_BASE_IMAGE).`,
      {
        hint: `Run \`docker pull ${shellWord(wanted)}\`, or unset FAULTLINE_BASE_IMAGE.`,
      },
    );
  }
  const own = await newestOwnBase(docker);
  if (own) return own;
  if ((await imageId(docker, REGISTRY_BASE)) === null) return null;
  const { Architecture, Id } = await dockerRequest(
    `inspect ${REGISTRY_BASE}`,
    docker.getImage(REGISTRY_BASE).inspect(),
  );
  // iptables does not work under emulation.
  return Architecture && platform !== `linux/${Architecture}`
    ? null
    : { name: REGISTRY_BASE, id: Id };
}

async function newestOwnBase(docker: Docker): Promise<BaseImage | null> {
  const filters = { reference: [OWN_BASE] };
  const images = await dockerRequest("list images", docker.listImages({ filters }));
  const [newest] = images.toSorted((a, b) => b.Created - a.Created);
  // Podman puts a registry, such as `localhost/`, before each name.
  const name = newest?.RepoTags?.find((tag) => tag.includes(`${OWN_BASE}:`));
  return newest && name !== undefined ? { name, id: newest.Id } : null;
}

/**
 * Returns {@link localBase}, or pulls the official Node.js image if there is none.
 * @throws HarnessError if no registry is reachable, with the command that builds a base instead.
 */
export async function findBase(
  options: ImageOptions,
  silenceMs: number = SILENCE_MS,
): Promise<BaseImage> {
  const { daemon, onProgress, signal } = options;
  const local = await localBase(daemon);
  if (local !== null) return local;
  try {
    onProgress(`Pulling ${REGISTRY_BASE}.`);
    await pull(daemon.docker, signal, silenceMs);
    const id = await imageId(daemon.docker, REGISTRY_BASE);
    if (id !== null) return { name: REGISTRY_BASE, id };
    throw new Error("the image is missing after a successful pull");
  } catch (cause) {
    signal?.throwIfAborted();
    const message = `No base image is present, and pulling ${REGISTRY_BASE} failed: ${messageOf(cause).trim()}`;
    throw new HarnessError(message, {
      hint: `Run \`docker pull ${REGISTRY_BASE}\`, which uses your login. On Debian or Ubuntu, \`sudo faultline doctor --fix\` builds a base without a registry.`,
      cause,
    });
  }
}

async function pull(
  docker: Docker,
  signal: AbortSignal | undefined,
  silenceMs: number,
): Promise<void> {
  const silence = new AbortController();
  const onSilence = () => silence.abort(new Error(`the registry sent nothing for ${silenceMs} ms`));
  const timer = setTimeout(onSilence, silenceMs);
  const abortSignal = signal ? AbortSignal.any([silence.signal, signal]) : silence.signal;
  try {
    const stream = await docker.pull(REGISTRY_BASE, { abortSignal });
    await followEvents(stream, () => timer.refresh());
  } catch (thrown) {
    throw silence.signal.aborted ? silence.signal.reason : thrown;
  } finally {
    clearTimeout(timer);
  }
}
