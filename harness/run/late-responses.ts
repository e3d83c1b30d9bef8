import { CallTimeout, type Session } from "../client/client.ts";
import type { HarnessNote } from "../core/history/notes.ts";
import type { Op } from "../core/history/op.ts";
import { NEMESIS, type Process } from "../core/ids.ts";
import type { Body } from "../node/message.ts";

/**
 * Notes the successes that arrive after their operation has completed as `info`. The operation keeps that outcome,
 * because the history is in real-time order, but a checker can count the note as a confirmation.
 */
export class LateResponses {
  readonly #note: (note: HarnessNote) => void;
  /** The processes that an unknown outcome has ended. */
  readonly #ended = new Set<Process>();

  constructor(note: (note: HarnessNote) => void) {
    this.#note = note;
  }

  onOp({ process, type }: Op): void {
    if (type === "info") this.#ended.add(process);
  }

  watch(session: Session, process: Process): Session {
    let callCount = 0;
    return {
      ...session,
      call: (node, request, ...rest) => {
        const number = ++callCount;
        const reply = session.call(node, request, ...rest);
        reply.catch((thrown) => {
          if (!(thrown instanceof CallTimeout)) return;
          // An earlier call may belong to an earlier operation.
          thrown.onLateReply = (late) =>
            number === callCount && this.#record(process, request.type, late);
        });
        return reply;
      },
    };
  }

  #record(process: Process, request: string, { type, value = null }: Body): void {
    if (process === NEMESIS || type !== `${request}_ok` || !this.#ended.delete(process)) return;
    this.#note({
      note: "late-response",
      process,
      request,
      ...(typeof value !== "object" && { value }),
    });
  }
}
