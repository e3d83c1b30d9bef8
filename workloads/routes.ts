import type { z } from "zod";
import { LeaderSeeker, type LeaderSeekerOptions } from "../harness/client/leader-seeker.ts";
import { completionOfFailure, completionOfThrown } from "../harness/client/outcomes.ts";
import type { Completion } from "../harness/core/history/op.ts";
import type { NodeId } from "../harness/core/ids.ts";
import type { Body } from "../harness/node/message.ts";

/** The reply to a request, or how the operation completes if the request failed. */
export type Answer<Reply> =
  | { readonly reply: Reply; readonly node: NodeId }
  | { readonly failure: Completion };

/** Remembers the leader of each resource, such as a partition. After a failure, the next request tries the next node. */
export class Routes {
  readonly #options: LeaderSeekerOptions;
  readonly #nodes = new Map<string, NodeId>();

  constructor(options: LeaderSeekerOptions) {
    this.#options = options;
  }

  async call<Reply>(
    resource: string,
    request: Body,
    schema: z.ZodType<Reply>,
    changesState: boolean,
    callTimeoutMs = this.#options.callTimeoutMs,
  ): Promise<Answer<Reply>> {
    const { home, nodes, session } = this.#options;
    const first = this.#nodes.get(resource) ?? home;
    const leader = new LeaderSeeker({ session, nodes, callTimeoutMs, home: first });
    let failure: Completion;
    try {
      const body = await leader.call(request);
      const reply = schema.safeParse(body);
      this.#nodes.set(resource, leader.node);
      if (reply.success) return { reply: reply.data, node: leader.node };
      failure = completionOfFailure(body, changesState);
    } catch (thrown) {
      failure = completionOfThrown(thrown, changesState);
    }
    this.#nodes.set(resource, nodes[(nodes.indexOf(leader.node) + 1) % nodes.length] ?? home);
    return { failure: { ...failure, node: leader.node } };
  }
}
