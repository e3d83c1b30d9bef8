import type { History } from "../../core/history.ts";
import { errorName } from "../../core/op.ts";

/** Returns the operation types whose completions all failed with `not-supported`. They need no coverage. */
export function unsupportedKinds(history: History): ReadonlySet<string> {
  return history.view(kindsIn);
}

function kindsIn({ operations }: History): ReadonlySet<string> {
  const refused = new Set<string>();
  const others = new Set<string>();
  for (const { invoke, completion } of operations) {
    if (completion === null) continue;
    const isRefused = completion.type === "fail" && errorName(completion) === "not-supported";
    (isRefused ? refused : others).add(invoke.f);
  }
  return new Set([...refused].filter((f) => !others.has(f)));
}
