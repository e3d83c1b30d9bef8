import type { FaultRecord } from "../core/faults/faults.ts";
import type { Json } from "../core/values/json.ts";
import type { Generator } from "../generator/generator.ts";

/** An operation that is in progress, and its record so far. */
export interface UnderWay {
  readonly f: string;
  readonly record: FaultRecord;
}

/** Executes the operations of one fault type. */
export interface Nemesis {
  /** Executes an operation and returns its outcome with evidence. A rejection is recorded as `failed`. */
  invoke(f: string, value: Json): Promise<FaultRecord>;
  /**
   * What the operation in progress has done so far, or null if there is none or it has done nothing yet. If a violation
   * ends the run mid-operation, this keeps the fault that caused it in the history.
   */
  underWay?(): UnderWay | null;
}

/**
 * A nemesis bundled with the generators that inject and heal its fault. Each package runs on its own lane (a generator
 * thread), so a slow fault never delays another.
 */
export interface NemesisPackage {
  /** The name of both the fault and its lane, such as `partition`. */
  readonly name: string;
  readonly nemesis: Nemesis;
  /** Generates alternating start and stop operations. Null if the episode scheduler drives this package. */
  readonly generator: Generator | null;
  /** Heals anything that the fault left active. Also runs after an interrupt. */
  readonly finalGenerator: Generator;
}
