import { type MutexInput, type MutexOutput, mutex } from "porcupine-ts";
import { type History, outcomeOf } from "../../core/history/history.ts";
import type { Json } from "../../core/values/json.ts";
import { type Keyed, perKey, wrongInitial } from "./per-key.ts";
import type { Subject } from "./subject.ts";
import { unknownOperation } from "./translate.ts";

/** One lock per key, initially free. The values of acquire and release are ignored. */
export function mutexSubject(
  history: History,
  initial: Json,
): Subject<"free" | "held", Keyed<MutexInput>, MutexOutput> {
  if (initial !== null) throw wrongInitial("mutex", initial, "null: it is free");
  return perKey<"free" | "held", MutexInput, MutexOutput>(history, mutex, (operation) => {
    const { f } = operation.invoke;
    if (f !== "acquire" && f !== "release")
      throw unknownOperation(operation.invoke, "mutex", ["acquire", "release"]);
    return outcomeOf(operation) === "fail" ? null : { input: { f }, output: true };
  });
}
