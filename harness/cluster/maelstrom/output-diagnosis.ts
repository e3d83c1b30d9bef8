import { type NodeId, NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import { parseMessage, WITHOUT_NEWLINE } from "../../node/parse-message.ts";
import { FLUSH } from "./start-hint.ts";

/** The parts of a node's output that the diagnosis inspects. */
interface NodeOutput {
  /** Output that contains complete messages but has no trailing newline. Null if there is none. */
  readonly unterminatedMessage: string | null;
  /** Closes the node's input. @returns the number of lines that it printed afterwards. */
  flushOutput(): Promise<number>;
}

export interface OutputDiagnosisOptions {
  readonly clock: Pick<Clock, "now">;
  readonly speaker: (node: NodeId) => NodeOutput;
  /** Reports why clients cannot read a node's responses. */
  readonly tell: (node: NodeId, message: string) => void;
}

/** How long to wait for a node to flush its buffered output. */
export const FLUSH_TIMEOUT_MS = 1_000;
const EXCERPT_CHARS = 200;
/** How long to wait for a missing newline. Some programs write it separately, and a busy machine can delay it. */
const NEWLINE_NS = 3_000 * NS_PER_MS;

/** Returns the output after the last newline if it contains complete messages, and otherwise null. */
export function unterminatedMessageIn(rest: string): string | null {
  if (rest === "") return null;
  const parsed = parseMessage(rest);
  return parsed.kind === "message" || parsed.problem === WITHOUT_NEWLINE ? rest : null;
}

/**
 * Diagnoses why clients get no responses from a user's program. The program may be responding without a newline, or
 * without flushing stdout.
 */
export class OutputDiagnosis {
  readonly #options: OutputDiagnosisOptions;
  /** The response types that clients have received from each node. */
  readonly #responseTypes = new Map<NodeId, Set<string>>();
  /** The nodes that responded to at least one request in time. */
  readonly #responsive = new Set<NodeId>();
  readonly #late = new Set<NodeId>();
  readonly #reported = new Set<NodeId>();
  /** The unterminated output of each node when a request timed out, and when it was first seen. */
  readonly #unterminated = new Map<
    NodeId,
    { readonly line: string | null; readonly sinceNs: TimeNs }
  >();

  constructor(options: OutputDiagnosisOptions) {
    this.#options = options;
  }

  onResponse(node: NodeId, type: string, isInTime: boolean): void {
    if (isInTime) this.#responsive.add(node);
    const types = this.#responseTypes.get(node);
    if (types) types.add(type);
    else this.#responseTypes.set(node, new Set([type]));
  }

  /** Called when a client request to the node times out. */
  onLate(node: NodeId): void {
    this.#late.add(node);
    const { clock, speaker } = this.#options;
    const line = speaker(node).unterminatedMessage;
    const seen = this.#unterminated.get(node);
    if (line === null || !seen?.line || !line.startsWith(seen.line))
      this.#unterminated.set(node, { line, sinceNs: clock.now() });
    else if (clock.now() - seen.sinceNs >= NEWLINE_NS) this.#reportMissingNewline(node, line);
  }

  #reportMissingNewline(node: NodeId, line: string): void {
    if (this.#reported.has(node)) return;
    const shown = line.length > EXCERPT_CHARS ? `${line.slice(0, EXCERPT_CHARS)}...` : line;
    this.#report(
      node,
      `${node} printed a message without a trailing newline, so Faultline cannot tell that it is complete: ${shown}\nPrint a newline after each message, and flush stdout.`,
    );
  }

  /** The pending request types that the node has never responded to, and so may not support. */
  unhandledTypes(node: NodeId, open: ReadonlySet<string>): readonly string[] {
    return [...open].filter((type) => !this.#responseTypes.get(node)?.has(`${type}_ok`));
  }

  /** Closes the input of nodes that never responded in time, to flush their output. Call this only at shutdown. */
  async flushOutput(): Promise<void> {
    const silent = [...this.#late].filter(
      (node) => !(this.#responsive.has(node) || this.#reported.has(node)),
    );
    await Promise.all(
      silent.map(async (node) => {
        const speaker = this.#options.speaker(node);
        const { unterminatedMessage } = speaker;
        if (unterminatedMessage !== null) {
          this.#reportMissingNewline(node, unterminatedMessage);
          return;
        }
        const lines = await speaker.flushOutput();
        if (lines === 0) return;
        this.#report(
          node,
          `${node} buffers its responses: they arrived only after its input was closed.\n${FLUSH}`,
        );
      }),
    );
  }

  #report(node: NodeId, message: string): void {
    this.#reported.add(node);
    this.#options.tell(node, message);
  }
}
