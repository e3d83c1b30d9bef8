import { z } from "zod";
import type { Session } from "../../client/client.ts";
import { HarnessError, messageOf } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Body } from "../../node/message.ts";
import type { NodeView } from "../../node/program.ts";
import type { Verification } from "../cluster.ts";

export const VIEW_TIMEOUT_MS = 500;
const CLOCK_TIMEOUT_MS = 1_000;
const STALL_TIMEOUT_MS = 2_000;

const viewSchema = z.object({ role: z.string(), leader: z.boolean() }).catchall(z.json());

/** The node's self-reported state. Null on a timeout or a malformed response, which third-party nodes may send. */
export async function askView(
  control: Session,
  node: NodeId,
  timeoutMs = VIEW_TIMEOUT_MS,
  part?: "leader",
): Promise<NodeView | null> {
  try {
    const request: Body = { type: "faultline.inspect", ...(part && { part }) };
    const reply = await control.call(node, request, timeoutMs);
    const parsed = viewSchema.safeParse(reply.type === "faultline.inspect_ok" ? reply.view : null);
    return parsed.success ? parsed.data : null;
  } catch {
    return null;
  }
}

const clockSchema = z.object({ type: z.literal("faultline.clock_ok"), realtimeMs: z.number() });

/** Reads the node's wall clock, in milliseconds since 1970. Rejects if the node does not report it. */
export async function askRealtime(control: Session, node: NodeId): Promise<number> {
  const reply = await control.call(node, { type: "faultline.clock" }, CLOCK_TIMEOUT_MS);
  const parsed = clockSchema.safeParse(reply);
  if (parsed.success) return parsed.data.realtimeMs;
  throw new HarnessError(
    `${node} sent an invalid response to a clock request: ${JSON.stringify(reply)}`,
  );
}

/** Makes the node's host block all disk syncs after the next `afterSyncs`. */
export async function askToStallDisk(
  control: Session,
  node: NodeId,
  afterSyncs: number,
): Promise<Verification> {
  try {
    const { type } = await control.call(
      node,
      { type: "faultline.stall", afterSyncs },
      STALL_TIMEOUT_MS,
    );
    return { holds: type === "faultline.stall_ok", evidence: { answer: type } };
  } catch (thrown) {
    return { holds: false, evidence: { error: messageOf(thrown) } };
  }
}
