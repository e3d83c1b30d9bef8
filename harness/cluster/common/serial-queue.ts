import { HarnessError } from "../../core/errors.ts";
import type { JsonObject } from "../../core/values/json.ts";
import type { Verification } from "../cluster.ts";

/** Runs asynchronous actions one at a time, in request order. A failed action does not block later ones. */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve();

  take<T>(action: () => Promise<T>): Promise<T> {
    const result = this.#last.then(action, action);
    this.#last = result.catch(() => {});
    return result;
  }
}

/** The node itself did not become ready, or the cluster was stopped first. */
export class NodeStartError extends HarnessError {
  override name = "HarnessError";
}

/**
 * Restarts a node. Verified by its response.
 * @param running details of the running process, if the node is not down. The node is then left alone.
 * @param start resolves to what the node is still waiting for, or null when it is ready.
 * @param incarnationOf identifies the new incarnation in the evidence.
 * @throws any error of `start` other than a {@link NodeStartError}, because that failure is Faultline's own.
 */
export async function restartAndVerify(
  running: JsonObject | null,
  start: () => Promise<string | null>,
  incarnationOf: () => JsonObject,
): Promise<Verification> {
  if (running) return { holds: false, evidence: { ...running, error: "the node was not down" } };
  const startMs = performance.now();
  try {
    const notYet = await start();
    const readyMs = Math.round(performance.now() - startMs);
    const evidence = { ...incarnationOf(), ...(notYet === null ? { readyMs } : { notYet }) };
    return { holds: true, evidence };
  } catch (thrown) {
    if (!(thrown instanceof NodeStartError)) throw thrown;
    return { holds: false, evidence: { error: thrown.message } };
  }
}
