import type Dockerode from "dockerode";
import type { NodeId } from "../../core/ids.ts";
import { addressOf, type ServerNode } from "../server/server.ts";
import type { NodeContainerSpec } from "./node-container.ts";
import type { ServerInImage } from "./options.ts";

/** The container settings specific to a third-party server: image, command, environment and data. */
export function serverContainer(
  server: ServerInImage,
  id: NodeId,
  addresses: ReadonlyMap<NodeId, string>,
  settings: ServerNode["settings"],
  disk: Dockerode.MountSettings,
): Pick<NodeContainerSpec, "command" | "env" | "files" | "image" | "mounts" | "program"> {
  const { command, dataFolder, env, files, image, isImageWhole = false, ports } = server;
  const nodes = [...addresses].map(([name, host]) => addressOf(name, host, ports));
  const own = addressOf(id, addresses.get(id) ?? "", ports);
  const node: ServerNode = { ...own, nodes, settings, dataFolder: dataFolder ?? "" };
  return {
    image,
    program: null,
    command: isImageWhole ? null : (command?.(node) ?? null),
    mounts: dataFolder === undefined ? [] : [{ ...disk, Target: dataFolder }],
    env: Object.entries(env?.(node) ?? {}).map(([name, value]) => `${name}=${value}`),
    files: Object.entries(files?.(node) ?? {}).map(([path, content]) => ({
      path: `${dataFolder ?? ""}/${path}`.slice(1),
      content: Buffer.from(content),
    })),
  };
}
