import { NS_PER_MS, NS_PER_S } from "../../core/ids.ts";
import { sleep } from "../../core/time/waiting.ts";
import { type Generator, pendingUntilEvent } from "../../generator/index.ts";
import type { Interpreter } from "./interpreter.ts";
import { resumable } from "./resumable.ts";
import { healing } from "./run-end.ts";
import type { RunOptions } from "./run-options.ts";

const POLL_MS = 50;

/** Times without faults, which the programs of a test template request with `ANTITHESIS_STOP_FAULTS`. */
export class QuietPeriods {
  #requests: { readonly seconds: number; readonly grant: () => void }[] = [];
  #hasFaults = false;
  #untilNs = 0;

  /** Resolves when all faults are healed. None starts in the next `seconds`. */
  async request(seconds: number): Promise<void> {
    if (this.#hasFaults)
      await new Promise<void>((grant) => this.#requests.push({ seconds, grant }));
  }

  /** Runs the fault phase, and suspends it for each request. */
  async run(faults: Generator, interpreter: Interpreter, options: RunOptions): Promise<void> {
    const { clock, interrupt, timeLimitMs } = options;
    const rest = resumable(faults);
    this.#hasFaults = true;
    try {
      for (;;) {
        await interpreter.run(this.#untilRequest(rest.resume()), interrupt);
        if (this.#requests.length === 0 || interrupt.aborted) return;
        await interpreter.run(healing(options));
        do {
          for (const { grant, seconds } of this.#requests.splice(0)) {
            this.#untilNs = Math.max(this.#untilNs, clock.now() + (seconds || 0) * NS_PER_S);
            grant();
          }
          await sleep(clock, POLL_MS);
          if (clock.now() >= timeLimitMs * NS_PER_MS || interrupt.aborted) return;
        } while (clock.now() < this.#untilNs);
      }
    } finally {
      this.#hasFaults = false;
      for (const { grant } of this.#requests.splice(0)) grant();
    }
  }

  /** Ends only when no operation is under way, so that `g` misses no completion. */
  #untilRequest(g: Generator): Generator {
    return {
      next: (context) => {
        if (this.#requests.length > 0)
          return context.freeCount < context.threads.length
            ? pendingUntilEvent(this.#untilRequest(g))
            : { kind: "done" };
        const next = g.next(context);
        return next.kind === "done" ? next : { ...next, rest: this.#untilRequest(next.rest) };
      },
      update: (context, event) => this.#untilRequest(g.update(context, event)),
    };
  }
}
