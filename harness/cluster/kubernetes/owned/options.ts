import type { NodeId } from "../../../core/ids.ts";
import type { Seed } from "../../../core/random.ts";
import type { Clock } from "../../../core/time/clock.ts";
import type { NodeSettings } from "../../../node/node-settings.ts";
import type { LinkConditions } from "../../cluster.ts";
import type { Server } from "../../server/server.ts";
import type { Image } from "../containers.ts";
import type { Kubectl } from "../kubectl.ts";

/** What the nodes run: a built-in program, by its path relative to the compiled root, or a server. */
export type Runs =
  | { readonly entry: string; readonly server?: never }
  | { readonly server: Server; readonly imageOf: (node: NodeId) => Image };

export interface KubernetesClusterOptions {
  readonly kubectl: Kubectl;
  /** Faultline's image, with the agent and the built-in programs. */
  readonly image: Image;
  readonly runs: Runs;
  readonly nodes: readonly NodeId[];
  readonly program?: Pick<NodeSettings, "bugs" | "settings">;
  /** Each node's output is streamed to `<dataRoot>/<node>/stderr.log`. */
  readonly dataRoot: string;
  readonly linkConditions?: LinkConditions;
  /** The ports that a partition blocks. Default, also if empty: all ports and protocols. */
  readonly partitionPorts?: readonly number[];
  readonly seed: Seed;
  readonly clock: Clock;
  /** Receives the name of the namespace and the placement of the pods. */
  readonly printStatus?: (message: string) => void;
}
