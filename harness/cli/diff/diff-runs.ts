import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { messageOf, UsageError } from "../../core/errors.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { median } from "../../core/values/statistics.ts";
import { readHistoryFile } from "../../history/histories.ts";

const counts = z.object({
  invoked: z.number(),
  ok: z.number(),
  fail: z.number(),
  info: z.number(),
});
const verdictSchema = z.looseObject({
  valid: z.union([z.boolean(), z.literal("unknown")]),
  reason: z.string(),
  durationMs: z.number(),
  hash: z.string().nullable(),
  checkers: z.record(
    z.string(),
    z.looseObject({
      valid: z.union([z.boolean(), z.literal("unknown")]),
      findings: z.array(z.looseObject({ anomaly: z.string() })).default([]),
      details: z.looseObject({ recoveryMedianMs: z.number().nullish() }).nullish().catch(null),
    }),
  ),
  ops: z.object({ total: counts, byF: z.record(z.string(), counts) }),
  nemesis: z.record(z.string(), z.record(z.string(), z.number())),
  messages: z.looseObject({ sent: z.number(), betweenServers: z.number().optional() }).nullish(),
});

type Verdict = z.infer<typeof verdictSchema>;

/** One value that differs between two runs. A side is null if that run lacks the value. */
export interface Difference {
  /** `plan.seed`, `checkers.linearizable`, `ops.cas.ok`, ... */
  readonly name: string;
  readonly left: Json;
  readonly right: Json;
}

/** Plan fields that differ between any two runs, and are therefore not compared. */
const ALWAYS_DIFFERENT = ["startedAt", "reproduce", "schedule"];

/**
 * Compares the plans and verdicts of two run folders.
 * @throws UsageError naming the file that is missing or malformed.
 */
export function diffRuns(left: string, right: string): readonly Difference[] {
  const [before, after] = [factsOf(left), factsOf(right)];
  return [...new Set([...before.keys(), ...after.keys()])]
    .map((name) => ({ name, left: before.get(name) ?? null, right: after.get(name) ?? null }))
    .filter((each) => canonicalJson(each.left) !== canonicalJson(each.right));
}

/** The values of a run that are compared, by name, most important first. */
function factsOf(run: string): ReadonlyMap<string, Json> {
  const verdict = read(run, "verdict.json", verdictSchema);
  const plan = read(run, "plan.json", z.record(z.string(), z.json()));
  const facts = new Map<string, Json>();
  facts.set("valid", verdict.valid);
  facts.set("reason", verdict.reason);
  for (const [name, { findings, valid }] of Object.entries(verdict.checkers)) {
    const anomalies = [...new Set(findings.map(({ anomaly }) => anomaly))].sort();
    facts.set(
      `checkers.${name}`,
      anomalies.length === 0 ? valid : `${valid}: ${anomalies.join(", ")}`,
    );
  }
  for (const [name, value] of Object.entries(plan))
    if (!ALWAYS_DIFFERENT.includes(name)) facts.set(`plan.${name}`, value as Json);
  for (const [f, byType] of Object.entries({ total: verdict.ops.total, ...verdict.ops.byF }))
    for (const [type, count] of Object.entries(byType)) facts.set(`ops.${f}.${type}`, count);
  for (const [fault, byOutcome] of Object.entries(verdict.nemesis))
    for (const [outcome, count] of Object.entries(byOutcome))
      facts.set(`nemesis.${fault}.${outcome}`, count);
  for (const [name, value] of Object.entries(costsOf(run, verdict))) facts.set(name, value);
  facts.set("durationMs", verdict.durationMs);
  facts.set("hash", verdict.hash);
  return facts;
}

/** Performance metrics: messages per operation, latency and recovery time. */
function costsOf(
  run: string,
  { checkers, messages, ops }: Verdict,
): Readonly<Record<string, Json>> {
  const file = join(run, "history.jsonl");
  const operations = existsSync(file) ? readHistoryFile(file).history.operations : [];
  const latencies = operations.flatMap(({ completion, invoke }) =>
    completion?.type === "ok" ? [completion.time - invoke.time] : [],
  );
  const sent = messages?.betweenServers ?? messages?.sent ?? null;
  return {
    "costs.messagesAnOperation": sent && rounded(sent / Math.max(1, ops.total.ok)),
    "costs.medianLatencyMs": rounded((median(latencies) ?? 0) / NS_PER_MS) || null,
    "costs.medianRecoveryMs": checkers.availability?.details?.recoveryMedianMs ?? null,
  };
}

function rounded(value: number): number {
  return Math.round(10 * value) / 10;
}

function read<T>(run: string, name: string, schema: z.ZodType<T>): T {
  const file = join(run, name);
  if (!existsSync(file))
    throw new UsageError(`There is no ${name} in ${run}`, {
      hint: "Pass two run folders, such as results/latest. To rewrite a missing verdict, run faultline check on the folder.",
    });
  try {
    return schema.parse(JSON.parse(readFileSync(file, "utf8")));
  } catch (cause) {
    throw new UsageError(`${file} is not a valid run file: ${messageOf(cause)}`, { cause });
  }
}
