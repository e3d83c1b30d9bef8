import type { Server } from "../../../cluster/server/server.ts";
import type { NodeId } from "../../../core/ids.ts";
import type { ContainerClusterOptions } from "../../containers/container-cluster.ts";
import type { Image } from "../containers.ts";
import type { Kubectl } from "../kubectl.ts";

/** What the nodes run: a built-in program, by its path relative to the compiled root, or a server. */
export type Runs =
  | { readonly entry: string; readonly server?: never }
  | { readonly server: Server; readonly imageOf: (node: NodeId) => Image };

export interface KubernetesClusterOptions extends Omit<ContainerClusterOptions, "server"> {
  readonly kubectl: Kubectl;
  /** Faultline's image, with the agent and the built-in programs. */
  readonly image: Image;
  /** The CPU architecture of the images that Faultline built, such as `amd64`. Default: any. */
  readonly architecture?: string | undefined;
  readonly runs: Runs;
  /** Receives the name of the namespace and the placement of the pods. */
  readonly printStatus?: (message: string) => void;
}
