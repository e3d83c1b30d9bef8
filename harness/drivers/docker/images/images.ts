import { readFileSync } from "node:fs";
import path from "node:path";
import type Docker from "dockerode";
import { packageRoot } from "../../../node/compiled-entry.ts";
import type { Daemon } from "../daemon.ts";
import { dockerRequest, statusOf } from "../docker-request.ts";
import { type BaseImage, findBase, localBase } from "./base-image.ts";
import { type ContextFile, hashOf } from "./build-context.ts";
import { type Build, buildImage, type ImageOptions, imageId } from "./build-image.ts";
import { programFiles } from "./program-files.ts";

export interface ImageNames {
  readonly base: string;
  /** The base image plus the fault injection tools. */
  readonly tools: string;
  /** The image that all containers run: the tools plus Faultline's own programs. */
  readonly image: string;
}

/** The label on every image that Faultline builds. */
const IMAGE_LABEL = "faultline.image";
const TOOLS = "faultline-tools";
const NODE = "faultline-node";
/** Images to keep per repository. Other checkouts, and runs that are just starting, may still use recent ones. */
const KEPT_COUNT = 10;

/**
 * Builds any missing images for this version of Faultline. Images are tagged with a hash of their contents and kept for
 * later runs.
 * @throws HarnessError if there is no base image or a build fails.
 */
export async function ensureImages(options: ImageOptions): Promise<ImageNames> {
  const { daemon, onProgress, signal } = options;
  const base = await findBase(options);
  const { tools, node } = recipes(base);
  for (const recipe of [tools, node]) {
    if ((await imageId(daemon.docker, recipe.tag)) !== null) continue;
    await buildImage(daemon.docker, { ...recipe, onProgress, signal });
    await removeOutdated(daemon, recipe.tag);
  }
  return { base: base.name, tools: tools.tag, image: node.tag };
}

/** Reports which images are present, without building or pulling. Missing images are null. */
export async function findImages(
  daemon: Daemon,
): Promise<{ readonly base: string | null; readonly image: string | null }> {
  const base = await localBase(daemon);
  if (base === null) return { base: null, image: null };
  const { tag } = recipes(base).node;
  return { base: base.name, image: (await imageId(daemon.docker, tag)) === null ? null : tag };
}

/** Removes all of Faultline's images that no container uses, and returns their names or ids. */
export async function removeImages({ docker }: Daemon): Promise<readonly string[]> {
  return removeUnused(docker, await newestFirst(docker, { label: [IMAGE_LABEL] }));
}

/** Every change to the programs creates a new image, so old images would eventually fill the disk. */
async function removeOutdated({ docker }: Daemon, tag: string): Promise<void> {
  const [repository = tag] = tag.split(":");
  const names = await newestFirst(docker, { reference: [repository] });
  await removeUnused(docker, names.slice(KEPT_COUNT));
}

/** Lists tags, or ids for untagged images. */
async function newestFirst(
  docker: Docker,
  filters: Readonly<Record<string, string[]>>,
): Promise<readonly string[]> {
  const images = await dockerRequest("list images", docker.listImages({ filters }));
  return images
    .toSorted((a, b) => b.Created - a.Created)
    .flatMap(({ Id, RepoTags }) => {
      const tags = (RepoTags ?? []).filter((tag) => !tag.startsWith("<none>"));
      return tags.length > 0 ? tags : [Id];
    });
}

async function removeUnused(docker: Docker, names: readonly string[]): Promise<readonly string[]> {
  const removed: string[] = [];
  for (const name of names) {
    try {
      await dockerRequest(`remove image ${name}`, docker.getImage(name).remove());
      removed.push(name);
    } catch (thrown) {
      // 409: a container or a newer image depends on it. 404: it was removed along with another image.
      if (![404, 409].includes(statusOf(thrown) ?? 0)) throw thrown;
    }
  }
  return removed;
}

type Recipe = Omit<Build, "onProgress" | "signal">;

/** The build inputs of both images, read from the current sources. */
function recipes(base: BaseImage): { readonly tools: Recipe; readonly node: Recipe } {
  const root = packageRoot();
  const read = (name: string, ...file: readonly string[]): ContextFile => ({
    path: name,
    content: readFileSync(path.join(root, ...file)),
  });
  const toolsFiles = [
    read("Dockerfile", "docker", "Dockerfile"),
    read("queue-agent.c", "harness/drivers/network/agent/queue/queue-agent.c"),
    read("io-agent.c", "harness/drivers/docker/syscalls/io-agent.c"),
  ];
  const toolsTag = `${TOOLS}:${hashOf(toolsFiles, base.id)}`;
  const programs = programFiles(root).map((file) => ({ ...file, path: `app/${file.path}` }));
  const nodeFiles = [read("Dockerfile", "docker", "node.Dockerfile"), ...programs];
  return {
    tools: {
      tag: toolsTag,
      files: toolsFiles,
      target: "tools",
      // Pass the name, because BuildKit would interpret an id as a repository name.
      args: { BASE_IMAGE: base.name },
    },
    node: {
      tag: `${NODE}:${hashOf(nodeFiles, toolsTag)}`,
      files: nodeFiles,
      args: { TOOLS_IMAGE: toolsTag },
    },
  };
}
