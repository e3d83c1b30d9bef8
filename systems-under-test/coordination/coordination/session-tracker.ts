import type { Env } from "../../../harness/node/program.ts";
import type { Command } from "./command.ts";
import type { CoordinationSetup } from "./zab/context.ts";

/** Tracks session activity. Followers report it to the leader, which expires sessions that stay idle too long. */
export class SessionTracker {
  readonly #env: Env;
  readonly #setup: CoordinationSetup;
  readonly #activeAtMs = new Map<number, number>();

  constructor(env: Env, setup: CoordinationSetup) {
    this.#env = env;
    this.#setup = setup;
  }

  touch(sessions: readonly number[]): void {
    for (const session of sessions) this.#activeAtMs.set(session, this.#env.clock.monotonic());
  }

  /** Returns and clears the active sessions that have not been reported to the leader yet. */
  takeActive(): readonly number[] {
    const active = [...this.#activeAtMs.keys()];
    this.#activeAtMs.clear();
    return active;
  }

  /** The commands that close expired sessions. A session unknown to a new leader starts with a full timeout. */
  expireIdle(open: ReadonlySet<number>): readonly Command[] {
    const nowMs = this.#env.clock.monotonic();
    const { bugs, settings } = this.#setup;
    return [...open].flatMap((session): readonly Command[] => {
      const activeAtMs = this.#activeAtMs.get(session);
      if (activeAtMs === undefined && !bugs.has("sessions-never-expire")) this.touch([session]);
      if (activeAtMs === undefined || nowMs - activeAtMs < settings.sessionMs) return [];
      this.touch([session]);
      const client = `session ${session}`;
      return [{ client, id: 1, session: null, operations: [{ op: "close", session }] }];
    });
  }
}
