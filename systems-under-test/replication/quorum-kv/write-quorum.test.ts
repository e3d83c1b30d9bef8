import { expect, test } from "vitest";
import type { Quorum } from "./node.ts";
import type { Replica } from "./replica.ts";
import type { RoundRequest } from "./rounds.ts";
import type { Stamp } from "./stamps.ts";
import { type ReplicateRounds, writeQuorum } from "./write-quorum.ts";

/** A write to n1, n2 and n3, with fallbacks n4 and n5. `answer` and `silence` simulate the nodes' behavior. */
function spreading({ w, bugs = [] }: { w: number; bugs?: readonly string[] }) {
  let question: RoundRequest<Stamp | null> | null = null;
  let isDurable = false;
  const added: string[] = [];
  const hinted: string[] = [];
  const round = { add: (targets: readonly string[]) => added.push(...targets), abandon: () => {} };
  writeQuorum(
    {
      bugs: new Set(bugs),
      settings: { w, sloppy: true },
      placement: { homesOf: () => ["n1", "n2", "n3"], fallbacksOf: () => ["n4", "n5"] },
    } as unknown as Quorum,
    {
      rounds: { begin: (requested) => (question = requested) } as Pick<
        ReplicateRounds,
        "begin"
      > as ReplicateRounds,
      replica: { keepHint: (home: string) => hinted.push(home) } as unknown as Replica,
    },
    {
      key: "x",
      state: 1,
      fresh: true,
      timeoutMs: 100,
      onQuorum: () => {
        isDurable = true;
      },
      onFailure: () => {},
    },
  );
  const requested = (): RoundRequest<Stamp | null> => {
    if (question === null) throw new Error("no request was sent");
    return question;
  };
  return {
    added,
    hinted,
    answer: (from: string) => requested().onResponse(from, null, round),
    silence: (...missing: string[]) => requested().onRetry?.(missing, round),
    end: (...missing: string[]) => requested().onEnd?.(missing),
    isDurable: () => isDurable,
  };
}

test("tutorial: a write is durable on w home nodes or their fallbacks", () => {
  const { added, answer, isDurable, silence } = spreading({ w: 2 });
  answer("n1");
  expect(isDurable()).toBe(false);
  silence("n2", "n3");
  expect(added).toEqual(["n4", "n5"]);
  answer("n4");
  expect(isDurable()).toBe(true);
});

test("a late home node and its fallback count as one copy, in either order", () => {
  for (const pair of [
    ["n4", "n3"],
    ["n3", "n4"],
  ]) {
    const { answer, isDurable, silence } = spreading({ w: 2 });
    silence("n3");
    for (const node of pair) answer(node);
    expect(isDurable()).toBe(false);
    answer("n1");
    expect(isDurable()).toBe(true);
  }
});

test("the coordinator keeps a hint for each home node that no fallback covers", () => {
  const { answer, end, hinted, silence } = spreading({ w: 2 });
  answer("n1");
  silence("n2", "n3");
  answer("n4");
  end("n2", "n3", "n5");
  expect(hinted).toEqual(["n3"]);
});
