import { expect, test } from "vitest";
import { nextRound, pickValue, quorumsOf } from "./rounds.ts";

const NODES = ["n1", "n2", "n3"];
const command = (client) => ({ op: "write", client, id: 1, key: "x", value: client });
const votes = (...clients) =>
  clients.map(([client, round]) => ({ round, slot: 1, command: command(client) }));

test("tutorial: each node owns its rounds and picks one later than any it has seen", () => {
  expect(nextRound(0, "n1", NODES)).toBe(6);
  expect(nextRound(0, "n2", NODES)).toBe(2);
  expect(nextRound(2, "n2", NODES)).toBe(8);
  const begun = NODES.flatMap((node) =>
    [0, 1, 2, 3, 4, 5].map((seen) => nextRound(seen, node, NODES)),
  );
  for (const round of begun)
    expect(NODES.filter((_, at) => (round / 2) % 3 === at)).toHaveLength(1);
});

test("exercise: the required quorums intersect, for up to nine nodes", () => {
  for (const quorums of ["majority", "flexible"])
    for (let count = 1; count <= 9; count++) {
      const { accept, fast, prepare } = quorumsOf(count, { quorums });
      expect(accept + prepare).toBeGreaterThan(count);
      expect(2 * fast + prepare).toBeGreaterThan(2 * count);
      expect(Math.max(accept, fast, prepare)).toBeLessThanOrEqual(count);
    }
  expect(quorumsOf(5, { quorums: "majority" })).toEqual({ accept: 3, prepare: 3, fast: 4 });
  expect(quorumsOf(5, { quorums: "flexible" })).toEqual({ accept: 2, prepare: 4, fast: 4 });
});

test("exercise: a new leader proposes the value that may have been chosen", () => {
  expect(pickValue([])).toEqual({ op: "noop" });
  // Paxos Made Simple, P2c: the latest vote wins, however many older votes another value has.
  expect(pickValue(votes(["old", 3], ["old", 3], ["new", 5]))).toEqual(command("new"));
  // Fast Paxos, 2.2: four of five nodes voted for `a` in a fast round, and three nodes report their votes.
  expect(pickValue(votes(["b", 6], ["a", 6], ["a", 6]))).toEqual(command("a"));
});
