import { namedReason, verdictOn } from "../../harness/checkers/findings.ts";
import { mustConverge } from "../../harness/checkers/must-converge.ts";
import { type Exchange, homeClient } from "../../harness/client/exchange.ts";
import type { Invocation } from "../../harness/core/history/op.ts";
import { random } from "../../harness/core/random.ts";
import { plural } from "../../harness/core/values/plural.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { renderFinding } from "../../harness/core/verdicts/render.ts";
import { clients, emitEach } from "../../harness/generator/index.ts";
import { finalStateOf } from "../final-reads/final-state.ts";
import { finalRounds } from "../final-reads/rounds.ts";
import type { Workload } from "../workload.ts";

export const nondeterministic: Workload = {
  name: "nondeterministic",
  aliases: [],
  summary: "updates whose value the server chooses at random: all replicas end with the same value",
  requests: ["read", "randomize"],
  generator: ({ keyCount, seed }) =>
    clients(
      emitEach((n) => {
        const rng = random(seed, "nondeterministic", n);
        return { f: rng.pick(["randomize", "read"]), key: rng.below(keyCount), value: null };
      }),
    ),
  finalGenerator: ({ concurrency, keyCount }) => finalRounds(concurrency, keyCount),
  requiredOperations: () => ["randomize", "read"].map((f) => ({ f, key: 0, value: null })),
  openClient: (session, home, { callTimeoutMs }) =>
    homeClient({ session, home, callTimeoutMs }, exchangeOf),
  checkers: (claimed) => [replicasAgree(mustConverge(objectModelsIn(claimed)))],
};

function exchangeOf({ f, key = null }: Invocation): Exchange {
  if (f === "randomize")
    return { request: { type: f, key }, changesState: true, result: ({ value = null }) => value };
  const request = { type: "read", key, local: true };
  return { request, changesState: false, result: ({ value }) => value, ifMissing: null };
}

/** Divergence is always reported, and is a violation if the system claims convergence. */
function replicasAgree(isClaimed: boolean): Checker {
  return {
    name: "replicas-agree",
    async check(history) {
      const { byKey, findings: drafts, undecided } = finalStateOf(history);
      const findings = drafts.map((draft) => renderFinding(draft, history));
      const why = undecided && `The replicas cannot be compared: ${undecided}.`;
      const convergence = findings.length > 0 ? false : why === null || "unknown";
      const details = { keys: byKey.size, divergent: findings.length, models: { convergence } };
      if (isClaimed || findings.length === 0)
        return verdictOn(findings, why, { details }, namedReason(findings));
      const reason = `Replicas diverged on ${findings.length} of ${plural(byKey.size, "key")}. The system does not claim convergence.`;
      return { valid: true, reason, details };
    },
  };
}
