import { CallTimeout, NodeUnreachable, type Session } from "../client/client.ts";
import { errorMeaning } from "../client/outcomes.ts";
import { type Cluster, runsRealPrograms } from "../cluster/cluster.ts";
import { UsageError } from "../core/errors.ts";
import type {
  Administration,
  AdministrationRequest,
  OfferedOperation,
} from "../core/faults/administration.ts";
import type { FaultName } from "../core/faults/faults.ts";
import { type NodeId, NS_PER_MS } from "../core/ids.ts";
import type { Clock } from "../core/time/clock.ts";
import { sleep } from "../core/time/waiting.ts";
import { whyNotAdministrable } from "./parse-faults.ts";

const EFFECT_MS = 3_000;
const POLL_MS = 50;

/** The system's admin operations and its initial members. */
export interface Administered {
  readonly administration: Administration;
  readonly membersAtStart: readonly NodeId[];
  readonly operations?: readonly OfferedOperation[];
  readonly clock: Clock;
}

/** @throws UsageError if the system does not support this admin operation. */
export function administeredFor(
  fault: FaultName,
  administered: Administered | undefined,
): Administered {
  const names = administered?.operations?.map(({ name }) => name) ?? [];
  const why = whyNotAdministrable(fault, administered?.administration, names);
  if (administered && why === null) return administered;
  throw new UsageError(`The fault '${fault}' is not supported here: ${why}`, {
    hint: "Remove it, or choose a system that supports this admin operation.",
  });
}

/**
 * Repeats `look` until it shows the effect of an acknowledged request, or the time is up. A real server may acknowledge
 * a request before it has executed it. In the simulator, waiting would move the faults of saved schedules.
 * @returns what it saw last.
 */
export async function awaitEffect<T>(
  cluster: Cluster,
  clock: Clock,
  look: () => Promise<T>,
  isSettled: (seen: T) => boolean,
): Promise<T> {
  const endNs = clock.now() + (runsRealPrograms(cluster) ? EFFECT_MS * NS_PER_MS : 0);
  for (;;) {
    const seen = await look();
    if (isSettled(seen) || clock.now() >= endNs) return seen;
    await sleep(clock, POLL_MS);
  }
}

/** `open`: the outcome is unknown, and the request may take effect at any later time. */
export interface AdminResponse {
  readonly kind: "done" | "refused" | "open";
  readonly text: string;
  /** What the operation did, if the system says so. */
  readonly detail?: string;
  /** The members after a change, if the system chose them. */
  readonly chosenMembers?: readonly NodeId[];
}

/** Sends admin requests to nodes over its own session, which is opened on first use. */
export class AdminRequests {
  readonly #cluster: Cluster;
  #session: Session | null = null;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Does not reject on errors of the system under test. */
  async ask(
    node: NodeId,
    request: AdministrationRequest | undefined,
    timeoutMs: number,
  ): Promise<AdminResponse> {
    if (!request) return { kind: "refused", text: `${node} does not have this operation` };
    this.#session ??= this.#cluster.openSession();
    try {
      const reply = await this.#session.call(node, request, timeoutMs);
      if (reply.type !== "error") {
        const detail = typeof reply.detail === "string" && { detail: reply.detail.slice(0, 200) };
        const { chosenMembers } = reply;
        const choice = Array.isArray(chosenMembers) && { chosenMembers };
        return { kind: "done", text: `${node} answered ${reply.type}`, ...detail, ...choice };
      }
      const { definite, name } = errorMeaning(reply.code);
      const why = typeof reply.text === "string" ? reply.text : name;
      return { kind: definite ? "refused" : "open", text: `${node}: ${why}` };
    } catch (thrown) {
      if (thrown instanceof NodeUnreachable) return { kind: "refused", text: thrown.message };
      if (thrown instanceof CallTimeout) return { kind: "open", text: thrown.message };
      throw thrown;
    }
  }
}
