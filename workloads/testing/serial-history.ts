import { History } from "../../harness/core/history/history.ts";
import type { Op } from "../../harness/core/history/op.ts";
import type { Json } from "../../harness/core/values/json.ts";

interface Step {
  readonly f: string;
  readonly process?: number;
  readonly key?: Json;
  readonly value?: Json;
  /** The value of the completion. Default: that of the invocation. */
  readonly result?: Json;
  readonly type?: "ok" | "fail" | "info";
  /** The pause before the operation. Default: 1 ms. */
  readonly afterMs?: number;
}

/** A history in which each operation completes before the next one is invoked. */
export function serialHistory(steps: readonly Step[]): History {
  let time = 0;
  const ops = steps.flatMap((step): Omit<Op, "index">[] => {
    const { afterMs = 1, f, key, process = 0, value = null, result = value, type = "ok" } = step;
    time += afterMs * 1_000_000;
    const common = { process, f, time, ...(key !== undefined && { key }) };
    return [
      { ...common, type: "invoke", value },
      { ...common, type, value: result },
    ];
  });
  return new History(ops.map((op, index) => ({ ...op, index })));
}
