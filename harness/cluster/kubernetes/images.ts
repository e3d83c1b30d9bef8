import { HarnessError, messageOf, UsageError } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import { connectDaemon } from "../docker/daemon.ts";
import { ensureImages } from "../docker/images/images.ts";
import { inImages } from "../server/in-images.ts";
import { roleOf, rolesOf } from "../server/roles.ts";
import type { Role, Server, ServerNode } from "../server/server.ts";
import { inVersion } from "../server/versions.ts";
import type { Image } from "./containers.ts";

/** Names an image of Faultline that the cluster can pull, so that this machine needs no Docker. */
const IMAGE_VARIABLE = "FAULTLINE_IMAGE";

/** The images of a run: Faultline's own, and those of the servers. */
export class RunImages {
  readonly #registry: string | undefined;
  readonly #printStatus: (message: string) => void;
  /** The images that were built with this machine's Docker daemon, by their names in the cluster. */
  readonly #built = new Map<string, string>();

  /** @param registry the repository prefix to push to. Default: the cluster's machines already have the images. */
  constructor(registry: string | undefined, printStatus: (message: string) => void) {
    this.#registry = registry?.replace(/\/$/, "");
    this.#printStatus = printStatus;
  }

  /** The image with the agent and the built-in programs. @throws HarnessError if it cannot be built. */
  async faultline(): Promise<Image> {
    const given = process.env[IMAGE_VARIABLE];
    return given ? pulled(given) : this.#inCluster((await this.#build()).image);
  }

  /** A role's own image is used as it is. Others are built from packages. @throws UsageError if a role has neither. */
  async ofServer(
    server: Server,
    { upgrade: _, ...settings }: ServerNode["settings"],
  ): Promise<(node: NodeId) => Image> {
    const images = new Map<Role, Image>();
    for (const role of rolesOf(server)) {
      const { image } = inVersion(role, settings);
      images.set(role, image ? pulled(image) : await this.#fromPackages(role, settings));
    }
    return (node) => images.get(roleOf(server, node)) as Image;
  }

  /** Says how the images that Faultline built reach the cluster. */
  describe(): readonly string[] {
    return [...this.#built.keys()].map((name) =>
      this.#registry
        ? `Push the image ${name}.`
        : `Use the image ${name}, which the cluster's machines must already have (no --registry).`,
    );
  }

  /** Pushes with the `docker` command, which knows the user's credentials. @throws HarnessError if that fails. */
  async push(): Promise<void> {
    if (!this.#registry) return;
    const { execa } = await import("execa");
    for (const [name, local] of this.#built)
      try {
        this.#printStatus(`Pushing ${name}.`);
        await execa("docker", ["tag", local, name]);
        const untag = () => execa("docker", ["rmi", name], { reject: false });
        await execa("docker", ["push", name]).finally(untag);
        this.#built.delete(name);
      } catch (cause) {
        throw new HarnessError(`Cannot push ${name}: ${Object(cause).stderr || messageOf(cause)}`, {
          hint: "Check --registry, and log in to it with `docker login`.",
          cause,
        });
      }
  }

  async #fromPackages(role: Role, settings: ServerNode["settings"]): Promise<Image> {
    if ((role.packages ?? role.versionedPackage) === undefined)
      throw new UsageError("--on kubernetes needs an image or packages for every role", {
        hint: "A pod cannot mount your project's folder. Build an image, push it, and name it in `image`.",
      });
    const { base, building } = await this.#build();
    const { server } = await inImages(building, base, { ...role, kind: "server" }, settings);
    return this.#inCluster(server.image);
  }

  async #build() {
    const daemon = await connectDaemon().catch((cause: unknown) => {
      throw new HarnessError(`Faultline builds its images with Docker: ${messageOf(cause)}`, {
        hint: `Start Docker, or set ${IMAGE_VARIABLE} to an image that you pushed earlier. See docs/kubernetes.md.`,
        cause,
      });
    });
    const building = { daemon, onProgress: this.#printStatus };
    return { building, ...(await ensureImages(building)) };
  }

  #inCluster(local: string): Image {
    const image = this.#registry ? `${this.#registry}/${local}` : local;
    this.#built.set(image, local);
    // Without a registry, a pull would fetch whatever Docker Hub has under that name, and run it as root.
    return this.#registry ? pulled(image) : { image, imagePullPolicy: "Never" };
  }
}

function pulled(image: string): Image {
  return { image, imagePullPolicy: "IfNotPresent" };
}
