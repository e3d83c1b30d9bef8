import type { FaultName } from "../../core/faults/faults.ts";
import type { Incident } from "../../core/history/notes.ts";
import type { NodeId } from "../../core/ids.ts";
import { NOT_JSON } from "../../node/parse-message.ts";

/** The number of invalid output lines reported per node. Further lines are only counted. */
const MAX_BAD_LINES = 20;
const EXCERPT_CHARS = 200;

const UNKNOWN_TYPE =
  "The program must handle every message type of its workload. See `faultline list workloads`.";

/** Records unplanned failures, oldest first. */
export class IncidentLog {
  readonly #incidents: Incident[] = [];
  readonly #listeners: ((incident: Incident) => void)[] = [];
  readonly #unknownDestinations = new Set<string>();
  readonly #badLines = new Map<NodeId, number>();

  list(): readonly Incident[] {
    return [...this.#incidents];
  }

  listen(listener: (incident: Incident) => void): void {
    this.#listeners.push(listener);
  }

  /**
   * Records an unexpected exit. `cause` is the fault that caused it, or null. `newTypes` are the message types that the
   * node had just received for the first time and may not support. `thrown` is what ended it, if that is known.
   */
  exited(
    node: NodeId,
    how: string,
    lastOutput: string,
    cause: FaultName | null,
    newTypes: readonly string[] = [],
    thrown?: { readonly how: string; readonly error: string },
  ): void {
    const types = newTypes.map((type) => `'${excerpt(type)}'`).join(", ");
    const trigger = newTypes.length === 0 ? "" : ` when it first received ${types}`;
    const advice = newTypes.length === 0 ? "" : `${UNKNOWN_TYPE}\n`;
    const error = thrown && excerpt(`${thrown.how}: ${thrown.error}`);
    const uncaught = error?.slice(`${thrown?.how}: `.length);
    const message = `${node} ${how} unexpectedly${trigger}${error ? `, after ${error}` : "."}\n${advice}${lastOutput}`;
    this.#add({
      node,
      kind: "exited",
      message,
      ...(cause && { cause }),
      how,
      ...(uncaught && { uncaught }),
    });
  }

  badOutput(node: NodeId, lineNumber: number, problem: string, line: string): void {
    const count = (this.#badLines.get(node) ?? 0) + 1;
    this.#badLines.set(node, count);
    if (count > MAX_BAD_LINES) return;
    const rest = count === MAX_BAD_LINES ? " Further invalid lines are not listed." : "";
    const message = `${describeBadLine(node, lineNumber, problem, line)}${rest}`;
    this.#add({ node, kind: "bad-output", message });
  }

  unheard(node: NodeId, message: string): void {
    this.#add({ node, kind: "unheard", message });
  }

  infrastructure(node: NodeId, how: string, hint: string): void {
    this.#add({ node, kind: "infrastructure", message: `${node} ${how}. ${hint}` });
  }

  departure(node: NodeId, message: string): void {
    this.#add({ node, kind: "departure", message });
  }

  refusal(node: NodeId, message: string): void {
    this.#add({ node, kind: "refusal", message });
  }

  /** Reported once per destination, regardless of the number of messages. */
  unknownDestination(node: NodeId, destination: string): void {
    const key = `${node} ${destination}`;
    if (this.#unknownDestinations.has(key)) return;
    this.#unknownDestinations.add(key);
    const message = `${node} sent a message to '${excerpt(destination)}', which is neither a node nor a client. Such messages are dropped.`;
    this.#add({ node, kind: "unknown-destination", message });
  }

  #add(incident: Incident): void {
    this.#incidents.push(incident);
    for (const listener of this.#listeners) listener(incident);
  }
}

function describeBadLine(node: NodeId, lineNumber: number, problem: string, line: string): string {
  const advice = problem === NOT_JSON ? "\nstdout is for messages only; print logs to stderr." : "";
  return `${node}, line ${lineNumber} of stdout is ${problem}: ${excerpt(line)}${advice}`;
}

function excerpt(text: string): string {
  return text.length <= EXCERPT_CHARS ? text : `${text.slice(0, EXCERPT_CHARS)}...`;
}
