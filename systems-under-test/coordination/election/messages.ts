import { z } from "zod";

const term = z.number().int().nonnegative();

export const messageSchema = z.discriminatedUnion("type", [
  /** A leader's heartbeat. `atMs` is the send time on the leader's clock. */
  z.object({ type: z.literal("leads"), term, atMs: z.number() }),

  /** Bully: a node challenges all higher-ranked nodes, and each live one replies `outranked`. */
  z.object({ type: z.literal("challenge") }),
  z.object({ type: z.literal("outranked") }),

  /** Ring: the highest candidate is passed from node to node, and each hop is acknowledged. */
  z.object({ type: z.literal("pass"), candidate: z.string(), hops: z.number().int() }),
  z.object({ type: z.literal("passed"), candidate: z.string() }),

  /** Quorum: a vote request, a vote, and a follower's acknowledgment of the heartbeat sent at `atMs`. */
  z.object({ type: z.literal("ask"), term }),
  z.object({ type: z.literal("vote"), term }),
  z.object({ type: z.literal("follows"), term, atMs: z.number() }),
  /** Informs a leader that a later term exists. */
  z.object({ type: z.literal("outdated"), term }),
]);

export type ElectionMessage = Readonly<z.infer<typeof messageSchema>>;
