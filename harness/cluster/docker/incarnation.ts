import type { Json } from "../../core/values/json.ts";
import type { Verification } from "../cluster.ts";
import type { ClientLink } from "./client-link.ts";
import type { Ended, NodeContainer } from "./node-container.ts";
import type { ServerLink } from "./server-link.ts";

/** One incarnation of a node: a container, and the connection to the program inside it. */
export class Incarnation {
  readonly container: NodeContainer;
  readonly #link: ClientLink | ServerLink;
  mode: "running" | "paused" | "frozen" = "running";
  /** The node counts as down until it is ready. */
  isReady = false;
  /** Faultline requested the exit, so it is not an incident. */
  isEndOrdered = false;

  constructor(container: NodeContainer, link: ClientLink | ServerLink) {
    this.container = container;
    this.#link = link;
  }

  /** Returns false if the line definitely will not reach the node. */
  write(line: string): boolean {
    return this.#link.write(line);
  }

  /** Resolves after `init` with what the program is still waiting for, or null. Rejects if it exits first. */
  whenReady(): Promise<string | null> {
    const ended = this.container.ended.then(({ how }) => {
      throw new Error(`it ${how}`);
    });
    return Promise.race([this.#link.ready.then((notYet) => notYet ?? null), ended]);
  }

  /** After `SIGTERM`, the program has `graceMs` to exit before it is killed. */
  async end(signal: "SIGKILL" | "SIGTERM", graceMs: number): Promise<Verification> {
    const { container } = this;
    this.isEndOrdered = true;
    const startMs = performance.now();
    if (signal === "SIGTERM") await container.signal(signal);
    const early = graceMs > 0 ? await container.endWithin(graceMs) : null;
    const ended = early ?? (await container.kill());
    const tookMs = Math.round(performance.now() - startMs);
    const evidence = { signal, ...evidenceOf(ended), tookMs, graceSufficed: early !== null };
    return { holds: ended !== null, evidence };
  }

  /** Closes the connection to the program. */
  close(): void {
    this.#link.close();
  }
}

function evidenceOf(ended: Ended | null): Readonly<Record<string, Json>> {
  if (!ended) return { state: "still there" };
  const { exitCode, oomKilled, how } = ended;
  return { state: "gone", exitCode, how, ...(oomKilled ? { oomKilled } : {}) };
}
