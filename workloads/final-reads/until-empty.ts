import type { Json } from "../../harness/core/values/json.ts";
import { followedBy } from "../../harness/generator/followed-by.ts";
import {
  emit,
  type Generator,
  type GeneratorEvent,
  type OpTemplate,
  untilOk,
} from "../../harness/generator/index.ts";

/** Repeats an operation until it succeeds with a value for which `isSomething` is false. */
export function untilEmpty(op: OpTemplate, isSomething: (value: Json) => boolean): Generator {
  const gaveSomething = ({ type, value = null }: GeneratorEvent) =>
    type === "ok" && isSomething(value);
  return draining(untilOk(emit(op)), gaveSomething);
}

/** Presents a non-empty result to `untilOk` as a failure, so that it keeps retrying. */
function draining(
  operations: Generator,
  gaveSomething: (event: GeneratorEvent) => boolean,
): Generator {
  return {
    next(context) {
      const next = operations.next(context);
      return next.kind === "done" ? next : followedBy(next, draining(next.rest, gaveSomething));
    },
    update(context, event) {
      const rest = operations.update(
        context,
        gaveSomething(event) ? { ...event, type: "fail" } : event,
      );
      return draining(rest, gaveSomething);
    },
  };
}
