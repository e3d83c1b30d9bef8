import { expect, test } from "vitest";
import { leaderChecker } from "../../harness/checkers/leader/checker.ts";
import { BUDGET } from "../../harness/checkers/testing/histories.ts";
import { History } from "../../harness/core/history/history.ts";
import { runOnFakeNodes, verdictOn } from "../testing/fake-nodes.ts";
import { leader } from "./leader.ts";

const says = (who, office, term) => ({ type: "leader_ok", leader: who, office, term });
const NO_LEADER = { type: "error", code: 11, text: "no known leader" };

test("tutorial: nodes name their leader, which may change", async () => {
  let requested = 0;
  const { history, results } = await runOnFakeNodes(leader, (node) => {
    const [who, term] = ++requested < 150 ? [1, 1] : [2, 2];
    return says(`n${who}`, node === who ? term : null, term);
  });
  expect(history.ops[1].value).toMatchObject({ leader: "n1", term: 1 });
  expect(results).toMatchObject([
    {
      valid: true,
      details: {
        offices: 2,
        twoLeadersMs: 0,
        models: { linearizable: true, sequential: true, convergence: true },
      },
    },
  ]);
});

test.each([
  [
    "each takes itself for the leader",
    (node) => says(`n${node}`, node, node + 1),
    ["two-leaders", "no-agreement"],
  ],
  ["no leader at the end", () => NO_LEADER, ["no-agreement"]],
])("detects: %s", async (_, response, anomalies) => {
  expect(await verdictOn(leader, response)).toEqual({ valid: false, anomalies });
});

test("the result is unknown if no node replies", async () => {
  const refuse = () => ({ type: "error", code: 10 });
  expect(await verdictOn(leader, refuse)).toEqual({ valid: "unknown", anomalies: [] });
});

/** Builds a history from responses of the form `[node, leader, term]`, with two events each. */
function reported(...responses) {
  return new History(
    responses.flatMap(([node, who, term], at) => {
      const op = { process: node, f: "leader", node: `n${node}` };
      const value = { leader: `n${who}`, office: null, term };
      const end = who ? { type: "ok", value } : { type: "fail", error: "temporarily-unavailable" };
      return [
        { ...op, index: 2 * at, time: at * 1e8, type: "invoke", value: null },
        { ...op, index: 2 * at + 1, time: at * 1e8 + 1, ...end },
      ];
    }),
  );
}

const check = (claimed, ...responses) =>
  leaderChecker({ claimed }).check(reported(...responses), BUDGET);

test("a term must increase only if the leader is known to be later", async () => {
  const lingers = [
    [1, 1, 5],
    [2, 2, 4],
  ];
  expect(await check(["sequential"], ...lingers)).toMatchObject({ valid: true });
  const came = [[1, 1, 5], [2, null, null], ...lingers.slice(1)];
  const { findings, reason, valid } = await check(["sequential"], ...came);
  expect(valid).toBe(false);
  expect(findings[0].anomaly).toBe("term-went-back");
  expect(reason).toContain("term 5 at line 2, and n2 later became the leader in term 4");
});

test("a term has at most one leader", async () => {
  const { valid } = await check(["sequential"], [1, 1, 5], [2, 2, 5]);
  expect(valid).toBe(false);
});

test("violations of unclaimed models are reported but valid", async () => {
  const both = [
    [1, 1, 1],
    [2, 2, 2],
    [1, 1, 1],
    [2, 2, 2],
  ];
  const { details, valid } = await check([], ...both);
  expect(valid).toBe(true);
  expect(details).toMatchObject({ models: { linearizable: false }, twoLeadersMs: 100 });
  expect((await check(["linearizable"], ...both)).reason).toMatch(
    /n1 was the leader from line 2 to line 5/,
  );
});

test("time without requests does not count as time without a leader", async () => {
  const requested = await check([], [1, 1, 1], [1, null, null], [2, 2, 2]);
  expect(requested.details).toMatchObject({ longestWithoutLeaderMs: 200 });
  const responses = [...reported([1, 1, 1]).ops, ...reported([2, 2, 2]).ops.map(later)];
  const { details } = await leaderChecker({ claimed: [] }).check(new History(responses), BUDGET);
  expect(details).toMatchObject({ longestWithoutLeaderMs: 0 });
});

const later = (op) => ({ ...op, index: op.index + 2, time: op.time + 5e9 });
