import { type ConsistencyModel, MODEL_PROMISES } from "../../core/verdicts/consistency.ts";
import type { NamedChecker } from "../named-checker.ts";
import { causalModel } from "./causal/causal.ts";
import { convergence } from "./convergence/convergence.ts";
import { noLostWrites } from "./no-lost-writes.ts";
import { pram } from "./pram/pram.ts";
import { modelChecker, type WholeModelChecker } from "./register-history/model-checker.ts";
import { regular, safe } from "./regular/regular.ts";
import { sequential } from "./sequential/sequential.ts";
import { monotonicReads } from "./sessions/monotonic-reads.ts";
import { monotonicWrites } from "./sessions/monotonic-writes.ts";
import { readYourWrites } from "./sessions/read-your-writes.ts";
import { writesFollowReads } from "./sessions/writes-follow-reads.ts";

/** The register models that can be checked individually. See docs/consistency-models.md. */
const CHECKS: readonly (readonly [ConsistencyModel, WholeModelChecker])[] = [
  ["sequential", (history) => sequential(history)],
  ["causal-memory", causalModel("causal-memory")],
  ["causal-convergence", causalModel("causal-convergence")],
  ["causal", causalModel("causal")],
  ["pram", pram],
  ["writes-follow-reads", writesFollowReads],
  ["monotonic-writes", monotonicWrites],
  ["monotonic-reads", monotonicReads],
  ["read-your-writes", readYourWrites],
  ["regular", regular],
  ["safe", safe],
  ["no-lost-writes", noLostWrites],
  ["convergence", convergence],
];

export const MODEL_CHECKERS: readonly NamedChecker[] = CHECKS.map(([name, check]) => ({
  name,
  summary: MODEL_PROMISES[name],
  uses: ["initial"],
  create: ({ initial }) => modelChecker(name, check, initial),
}));
