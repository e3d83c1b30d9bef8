import type { Session } from "../../client/client.ts";
import { HarnessError, messageOf } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Body } from "../../node/message.ts";
import type { ProcessState } from "../cluster.ts";

/** Sends a node its setup message, then closes the session. @throws HarnessError if the node does not accept it. */
export async function introduce(
  session: Session,
  node: NodeId,
  introduction: Body,
  timeoutMs: number,
  stateNow: () => ProcessState,
): Promise<void> {
  const { type } = introduction;
  const response = await session
    .call(node, introduction, timeoutMs)
    .then(JSON.stringify, messageOf);
  session.close();
  if (response.includes(`"type":"${type}_ok"`)) return;
  const what = stateNow() === "down" ? "it exited" : response;
  throw new HarnessError(`${node} did not accept the '${type}' message: ${what}.`, {
    hint: `Before clients start, each node receives one '${type}' message and must respond with '${type}_ok'.`,
  });
}
