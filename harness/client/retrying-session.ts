import type { NodeId } from "../core/ids.ts";
import type { Clock } from "../core/time/clock.ts";
import { sleep } from "../core/time/waiting.ts";
import type { Body } from "../node/message.ts";
import { CallTimeout, NodeUnreachable, type Session } from "./client.ts";
import { settlesRequest } from "./outcomes.ts";
import { type Call, Repeater } from "./repeater.ts";

export interface RetryOptions {
  readonly clock: Clock;
  readonly nodes: readonly NodeId[];
  /** Maximum attempts per request, including the first. A single attempt gets the call's full timeout. */
  readonly copies: number;
  /** Whether to resend some completed requests, like a proxy that lost the response. Default: false. */
  readonly repeats?: boolean;
}

/** The fraction of the call's timeout to wait before the next attempt. */
const ATTEMPT_TIMEOUT_FRACTION = 1 / 5;
const PAUSE_MS = 50;

/**
 * A session that retries after a timeout, as real clients do. It resends the request with the same `msg_id` to the next
 * node, or to the leader if a reply named one. Use it only for systems that deduplicate requests.
 *
 * A call throws CallTimeout if one attempt timed out and no other attempt settled the request: a node that refuses a
 * retry says nothing about earlier attempts. NodeUnreachable and refusals on the first attempt are passed through.
 */
export function retryingSession(session: Session, options: RetryOptions): Session {
  const repeater = options.repeats ? new Repeater(session, options.clock) : null;
  const fraction = options.copies === 1 ? 1 : ATTEMPT_TIMEOUT_FRACTION;
  let nextId = 1;
  return {
    id: session.id,
    call(node, body, timeoutMs) {
      const call = { node, body, id: nextId++, attemptTimeoutMs: Math.ceil(fraction * timeoutMs) };
      // Most calls get a reply on the first attempt and skip the retry logic.
      return session.call(node, body, call.attemptTimeoutMs, call.id).then(
        (response) => {
          if (settlesRequest(response)) repeater?.onResponded(call);
          return response;
        },
        (thrown: unknown) => {
          repeater?.onOutage();
          return retryOnOtherNodes(session, call, failureOf(thrown), options);
        },
      );
    },
    close: () => session.close(),
  };
}

/** Retries a request whose first attempt got no reply. */
async function retryOnOtherNodes(
  session: Session,
  { node: first, body, id, attemptTimeoutMs }: Call,
  failure: CallTimeout | NodeUnreachable,
  { clock, copies, nodes }: RetryOptions,
): Promise<Body> {
  if (failure instanceof NodeUnreachable) throw failure;
  let timeout = failure;
  let node = first;
  let response: Body | CallTimeout | NodeUnreachable = failure;
  for (let copy = 2; copy <= copies; copy++) {
    await sleep(clock, PAUSE_MS);
    node = leaderIn(response, nodes) ?? next(node, nodes);
    try {
      response = await session.call(node, body, attemptTimeoutMs, id);
    } catch (thrown) {
      response = failureOf(thrown);
    }
    if (response instanceof CallTimeout) timeout = response;
    else if (!(response instanceof NodeUnreachable) && settlesRequest(response)) return response;
  }
  throw timeout;
}

/** Rethrows any error other than a timeout or an unreachable node. */
function failureOf(thrown: unknown): CallTimeout | NodeUnreachable {
  if (thrown instanceof CallTimeout || thrown instanceof NodeUnreachable) return thrown;
  throw thrown;
}

function leaderIn(response: Body | Error, nodes: readonly NodeId[]): NodeId | null {
  const leader = response instanceof Error ? null : response.leader;
  return nodes.find((node) => node === leader) ?? null;
}

function next(node: NodeId, nodes: readonly NodeId[]): NodeId {
  return nodes[(nodes.indexOf(node) + 1) % nodes.length] ?? node;
}
