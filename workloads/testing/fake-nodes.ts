import { BUDGET } from "../../harness/checkers/testing/histories.ts";
import type { Client } from "../../harness/client/client.ts";
import { History } from "../../harness/core/history/history.ts";
import type { Op } from "../../harness/core/history/op.ts";
import { NS_PER_MS } from "../../harness/core/ids.ts";
import type { CheckerResult } from "../../harness/core/verdicts/verdict.ts";
import { limit } from "../../harness/generator/index.ts";
import { quick, type SimulatedLine } from "../../harness/generator/testing/simulate.ts";
import type { Body } from "../../harness/node/message.ts";
import type { Workload, WorkloadOptions } from "../workload.ts";

export const NODES = ["n0", "n1", "n2"];
const THREADS = [0, 1, 2];
/** The gap before the final operations, longer than any checker's settling period. */
const QUIET_MS = 20_000;

const OPTIONS: WorkloadOptions = {
  seed: 1,
  nodes: NODES,
  concurrency: THREADS.length,
  keyCount: 2,
  valueCount: null,
  callTimeoutMs: 1_000,
  settings: {},
};

/** A fake node's reply to a request. It may throw the errors that sessions throw. */
type Answer = (node: number, request: Body) => Body;

/** Runs a workload sequentially against three fake nodes, and checks the history. */
export async function runOnFakeNodes(
  workload: Workload,
  response: Answer,
  count = 300,
): Promise<{ readonly history: History; readonly results: readonly CheckerResult[] }> {
  const clients = new Map<number, { readonly process: number; readonly client: Client }>();
  const lines: Op[] = [];
  let atMs = 0;
  const push = (line: Omit<Op, "index" | "time">): void => {
    lines.push({ index: lines.length, time: atMs++ * NS_PER_MS, ...line });
  };
  const open = (thread: number, process: number) => {
    const call = async (node: string, body: Body) => response(NODES.indexOf(node), body);
    const session = { id: `c${process}`, call, close() {} };
    const client = workload.openClient(session, NODES[thread] as string, OPTIONS);
    clients.set(thread, { process, client });
    return { process, client };
  };
  const perform = async (operations: readonly SimulatedLine[]): Promise<void> => {
    for (const { f, key, thread: name, value } of operations) {
      const thread = Number(name);
      const { client, process } = clients.get(thread) ?? open(thread, thread);
      const op = key === undefined ? { process, f, value } : { process, f, key, value };
      push({ type: "invoke", ...op });
      const completion = await client.invoke(op);
      push({ ...op, ...completion });
      if (completion.type === "info") open(thread, process + THREADS.length);
    }
  };
  await perform(quick(limit(count, workload.generator(OPTIONS)), { threads: THREADS }));
  atMs += QUIET_MS;
  const final = workload.finalGenerator(OPTIONS);
  if (final) await perform(quick(final, { threads: THREADS }));
  const history = new History(lines);
  const checkers = workload.checkers(null, {});
  return {
    history,
    results: await Promise.all(checkers.map((checker) => checker.check(history, BUDGET))),
  };
}

/** The result of the workload's first checker, and the anomalies that it found. */
export async function verdictOn(workload: Workload, response: Answer, count?: number) {
  const { results } = await runOnFakeNodes(workload, response, count);
  const [{ findings = [], valid } = { valid: "unknown" }] = results;
  return { valid, anomalies: [...new Set(findings.map(({ anomaly }) => anomaly))] };
}
