import { z } from "zod";
import type { History } from "../../core/history/history.ts";
import { errorName, type Op } from "../../core/history/op.ts";
import type { NodeId } from "../../core/ids.ts";

/** A node's view of the leader. A node that knows of no leader replies with `temporarily-unavailable`. */
export const responseSchema = z.object({
  leader: z.string(),
  /** Sent by the leader: identifies this period of leadership uniquely across all nodes. */
  office: z.number().nullable().default(null),
  /** Increases with each new leader, if the system has terms. */
  term: z.number().int().nullable().default(null),
});

interface LeaderView extends Omit<z.infer<typeof responseSchema>, "leader"> {
  /** Null if the node knows of no leader. */
  readonly leader: NodeId | null;
}

export interface Answer extends LeaderView {
  readonly node: NodeId;
  readonly invoke: Op;
  readonly completion: Op;
}

/** A period in which one node considered itself the leader. */
export interface Leadership {
  readonly node: NodeId;
  readonly term: number | null;
  /** The completion of the first such response and the invocation of the last. The node was the leader in between. */
  readonly first: Op;
  readonly last: Op;
  /** The invocation of an earlier request in which the node was not the leader. It became the leader after that. */
  readonly after: Op | null;
}

/** All responses, in invocation order. */
export function responsesIn(history: History): readonly Answer[] {
  return history.view(readResponses);
}

function readResponses({ operations }: History): readonly Answer[] {
  return operations.flatMap(({ completion, invoke }) => {
    const node = completion?.node;
    if (invoke.f !== "leader" || !completion || node === undefined) return [];
    const response = responseIn(completion);
    return response === null ? [] : [{ ...response, node, invoke, completion }];
  });
}

/** Null if the completion is not a valid response. */
function responseIn(completion: Op): LeaderView | null {
  if (errorName(completion) === "temporarily-unavailable")
    return { leader: null, office: null, term: null };
  return completion.type === "ok"
    ? (responseSchema.safeParse(completion.value).data ?? null)
    : null;
}

/** All observed leaderships, ordered by their first response. */
export function leadershipsIn(responses: readonly Answer[]): readonly Leadership[] {
  const leaderships = new Map<string, { -readonly [K in keyof Leadership]: Leadership[K] }>();
  const denials = responses
    .filter(({ leader, node }) => leader !== node)
    .sort((a, b) => a.completion.index - b.completion.index);
  const denied = new Map<NodeId, Op>();
  let seen = 0;
  for (const { completion, invoke, leader, node, office, term } of responses) {
    if (leader !== node) continue;
    // Record the "not the leader" responses that completed before this invocation.
    for (; (denials[seen]?.completion.index ?? Infinity) < invoke.index; seen++) {
      const { invoke: call, node: who } = denials[seen] as Answer;
      if (call.index > (denied.get(who)?.index ?? -1)) denied.set(who, call);
    }
    const name = `${node} ${office ?? term}`;
    const known = leaderships.get(name);
    if (known === undefined) {
      const after = denied.get(node) ?? null;
      leaderships.set(name, { node, term, first: completion, last: invoke, after });
    } else {
      known.last = invoke;
      if (completion.index < known.first.index) known.first = completion;
    }
  }
  return [...leaderships.values()].sort((a, b) => a.first.index - b.first.index);
}
