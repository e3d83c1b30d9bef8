import { expect, test } from "vitest";
import { CallTimeout, NodeUnreachable } from "./client.ts";
import { homeClient } from "./exchange.ts";
import { followingLeader } from "./follow-leader.ts";

const OK = { type: "write_ok" };
const refusal = (leader) => ({ type: "error", code: 11, leader });

test.each([
  ["goes to the named leader", [refusal("n3"), OK, OK], "n1 n3", "ok", "n3"],
  ["searches for an unnamed leader", [refusal(null), refusal(null), OK], "n1 n2 n3", "ok", "n3"],
  [
    "skips a node that is down",
    [refusal("n2"), new NodeUnreachable("n2", "down"), OK],
    "n1 n2 n3",
    "ok",
    "n3",
  ],
  ["tries each node once", [refusal("n2"), refusal("n1"), refusal("n1")], "n1 n2 n3", "fail", "n1"],
  [
    "stops after a timeout",
    [refusal("n2"), new CallTimeout("n2", "write", 1), OK],
    "n1 n2",
    "info",
    "n2",
  ],
  [
    "stops after an unknown outcome",
    [refusal("n2"), { type: "error", code: 13 }, OK],
    "n1 n2",
    "info",
    "n2",
  ],
  ["is not resent after another failure", [refusal(undefined), OK, OK], "n1", "fail", "n1"],
])("a request %s", async (_, replies, path, type, node) => {
  const nodes = ["n1", "n2", "n3"];
  const asked = [];
  const call = async (to) => {
    asked.push(to);
    const reply = replies[nodes.indexOf(to)];
    if (reply instanceof Error) throw reply;
    return reply;
  };
  const client = followingLeader({ call }, nodes, (session) =>
    homeClient({ session, home: "n1" }, () => ({ request: { type: "write" }, changesState: true })),
  );
  expect(await client.invoke({})).toMatchObject({ type, node });
  expect(asked.join(" ")).toBe(path);
});
