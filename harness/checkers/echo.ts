import { canonicalJson, type Json, jsonEqual, membersOf } from "../core/values/json.ts";
import type { Checker } from "../core/verdicts/checker.ts";
import type { CheckerResult, Finding } from "../core/verdicts/verdict.ts";
import type { NamedChecker } from "./named-checker.ts";
import { whyNothingIsProven } from "./nothing-succeeded.ts";

export const ECHO: NamedChecker = {
  name: "echo",
  summary: "every echo reply equals its request",
  create: () => echoChecker(),
};

/** Every reply must equal its request. An operation without a reply is not a violation. */
export function echoChecker(): Checker {
  return {
    name: "echo",
    anomalies: { "wrong-echo": "The reply differs from the request." },
    async check(history): Promise<CheckerResult> {
      const findings: Finding[] = [];
      for (const { invoke, completion } of history.operations) {
        if (invoke.f !== "echo" || completion?.type !== "ok") continue;
        const echoes = [completion.value, echoIn(completion.value)];
        if (echoes.some((it) => jsonEqual(invoke.value, it))) continue;
        const sent = canonicalJson(invoke.value);
        const got = canonicalJson(echoIn(completion.value));
        const message = `process ${invoke.process} sent ${sent} and got ${got} back`;
        findings.push({ anomaly: "wrong-echo", message, ops: [invoke.index, completion.index] });
      }
      const first = findings[0];
      if (first !== undefined)
        return { valid: false, reason: `Wrong echo: ${first.message}`, findings };
      const unknownReason = whyNothingIsProven(history);
      return unknownReason === null ? { valid: true } : { valid: "unknown", reason: unknownReason };
    },
  };
}

/** Maelstrom records the whole body of the reply. */
function echoIn(reply: Json): Json {
  const { echo, ":echo": keyword } = membersOf(reply);
  return echo !== undefined ? echo : keyword !== undefined ? keyword : reply;
}
