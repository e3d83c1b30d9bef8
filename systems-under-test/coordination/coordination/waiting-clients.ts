import type { Env, Request } from "../../../harness/node/program.ts";

interface Waiting {
  readonly request: Request;
  readonly path: string;
  readonly untilMs: number;
}

/** Long-polling requests, answered when a znode changes or after a timeout. Their sessions stay alive meanwhile. */
export class WaitingClients {
  readonly #env: Env;
  readonly #longestMs: number;
  #waiting: readonly Waiting[] = [];

  constructor(env: Env, longestMs: number) {
    this.#env = env;
    this.#longestMs = longestMs;
  }

  get sessions(): readonly number[] {
    return this.#waiting.flatMap(({ request: { body } }) =>
      typeof body.session === "number" ? [body.session] : [],
    );
  }

  add(request: Request, path: string): void {
    const untilMs = this.#env.clock.monotonic() + this.#longestMs;
    this.#waiting = [...this.#waiting, { request, path, untilMs }];
  }

  /** Removes and returns the requests that timed out or that wait for one of the `touched` znodes. */
  takeDue(touched: ReadonlySet<string>): readonly Request[] {
    const nowMs = this.#env.clock.monotonic();
    const isDue = ({ path, untilMs }: Waiting): boolean => touched.has(path) || nowMs >= untilMs;
    const due = this.#waiting.filter(isDue);
    if (due.length > 0) this.#waiting = this.#waiting.filter((one) => !isDue(one));
    return due.map(({ request }) => request);
  }
}
