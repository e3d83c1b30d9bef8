import { roleOf } from "../cluster/server/roles.ts";
import { initTimeoutMsOf, type Server } from "../cluster/server/server.ts";
import { serverAdministration } from "../cluster/server/server-administration.ts";
import { requestsOf } from "../cluster/server/server-requests.ts";
import { assertNever } from "../core/assert.ts";
import type { Administration } from "../core/faults/administration.ts";
import type { NodeId } from "../core/ids.ts";
import type { Plan } from "../core/plans/plan.ts";
import { SERVICE_NAMES } from "../node/message.ts";
import type { System } from "./system.ts";

/** What planning, running and checking need to know about a system's nodes. They never look at `nodes.kind`. */
export interface NodeTraits {
  /** The definition of nodes that tests and hooks can connect to, and that come from packages. Otherwise null. */
  readonly server: Server | null;
  /** The `--bin` program, for which Maelstrom's defaults, node names and flags apply. Otherwise null. */
  readonly binary: Plan["binary"];
  /** The compiled file that runs a node of a built-in program. Otherwise null. */
  readonly entry: string | null;
  /** Whether the nodes have their own connections and files, which Faultline sees only from the outside. */
  readonly isOpaque: boolean;
  /** Whether `System.servesWhenWhole` is reliable, because Faultline knows where the nodes keep their data. */
  readonly hasKnownPlacement: boolean;
  /** Whether network faults are injected into a cluster of one node. */
  readonly hasLinksAlone: boolean;
  /** Whether a node that exits has failed one of its own assertions. */
  readonly asserts: boolean;
  /** Whether a run on real nodes can be replayed in the simulator. */
  readonly replaysInSimulator: boolean;
  readonly hasInvariants: boolean;
  readonly hasByzantineNode: boolean;
  readonly notesBlocking: boolean;
  /** The Maelstrom services that nodes can send messages to. */
  readonly services: readonly string[];
  /** How long a node may take to start, beyond the usual timeouts. */
  readonly startMs: number;
  /** Undefined if the system has no admin operations. */
  readonly administration: Administration | undefined;
  /** The methods of the system's own client. Undefined if the nodes speak Maelstrom's protocol. */
  readonly clientMethods?: readonly string[];
  /** The nodes that clients connect to. */
  clientNodes(nodes: readonly NodeId[]): readonly NodeId[];
}

/** @param system Default: a system of which nothing is known. */
export function traitsOf(
  { administration, nodes }: Pick<System, "administration" | "nodes"> = {
    nodes: { kind: "absent" },
  },
): NodeTraits {
  const unknown: NodeTraits = {
    server: null,
    binary: null,
    entry: null,
    isOpaque: false,
    hasKnownPlacement: false,
    hasLinksAlone: false,
    asserts: false,
    replaysInSimulator: false,
    hasInvariants: false,
    hasByzantineNode: false,
    notesBlocking: false,
    services: [],
    startMs: 0,
    administration,
    clientNodes: (all) => all,
  };
  switch (nodes.kind) {
    case "program":
      return {
        ...unknown,
        entry: nodes.entry,
        hasKnownPlacement: true,
        hasLinksAlone: true,
        asserts: true,
        replaysInSimulator: true,
        hasInvariants: nodes.invariants !== undefined,
        hasByzantineNode: nodes.createByzantine !== undefined,
        notesBlocking: nodes.notesBlocking === true,
      };
    case "binary":
      return {
        ...unknown,
        binary: { path: nodes.path, args: nodes.args },
        services: SERVICE_NAMES,
      };
    case "server":
      return {
        ...unknown,
        server: nodes,
        isOpaque: true,
        startMs: initTimeoutMsOf(nodes),
        administration: serverAdministration(nodes),
        clientMethods: requestsOf(nodes.client),
        clientNodes(all) {
          const served = all.filter((node) => roleOf(nodes, node).client !== undefined);
          return served.length > 0 ? served : all;
        },
      };
    case "absent":
      return unknown;
    default:
      return assertNever(nodes);
  }
}
