import type { Completion, Invocation } from "../core/history/op.ts";
import type { NodeId } from "../core/ids.ts";
import type { Body } from "../node/message.ts";

/** Executes the operations of one process, one at a time. */
export interface Client {
  /** Does not reject on errors of the system under test. A rejection is recorded as `info`. */
  invoke(op: Invocation): Promise<Completion>;
  close(): void;
}

/** One client's connection to the cluster, with its own client ID in the Maelstrom protocol. */
export interface Session {
  /** The client id, unique in the run: `c7`. */
  readonly id: string;
  /**
   * Sends `body` to `node` and resolves with the body of the reply, which may be an error reply.
   * @param id the `msg_id`. Reuse an earlier ID to retry that request. Default: the next unused ID.
   * @param own accept a reply only from `node` itself. Default: other nodes may reply on its behalf.
   * @throws CallTimeout if no reply arrives within `timeoutMs`. The request may still be executed.
   * @throws NodeUnreachable if the node definitely did not receive the request.
   */
  call(node: NodeId, body: Body, timeoutMs: number, id?: number, own?: boolean): Promise<Body>;
  close(): void;
}

/** Has no stack trace: calls fail constantly during faults, and capturing a stack costs more than the call. */
class CallFailure extends Error {
  constructor(message: string) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** No reply arrived in time, so the request may or may not have been executed. */
export class CallTimeout extends CallFailure {
  /** Set this to receive the reply if it still arrives. */
  onLateReply: ((reply: Body) => void) | null = null;

  constructor(node: NodeId, type: string, timeoutMs: number) {
    super(`${node} did not answer '${type}' within ${timeoutMs} ms`);
    this.name = "CallTimeout";
  }
}

/** The request definitely did not reach the node. */
export class NodeUnreachable extends CallFailure {
  constructor(node: NodeId, why: string) {
    super(`${node} cannot be reached: ${why}`);
    this.name = "NodeUnreachable";
  }
}
