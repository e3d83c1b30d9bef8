import { expect, test } from "vitest";
import { UnusableResult } from "../../client/outcomes.ts";
import { callClient } from "./server-requests.ts";

const LONG = 2n ** 62n + 1n;
const status = (code) => new Response("why", { status: code });

function replyTo(type, result, fields = type === "generate" ? {} : { key: "k" }) {
  return callClient({ [type]: () => result }, { type, ...fields }).catch((thrown) =>
    thrown instanceof UnusableResult ? "unusable" : `info: ${thrown.message}`,
  );
}

test.each([
  ["delete", 1, { found: true }],
  ["delete", 0n, { found: false }],
  ["delete", "0", { found: false }],
  ["delete", status(404), { found: false }],
  ["delete", status(200), {}],
  ["delete", "OK", {}],
  ["delete", { ok: true }, {}],
  ["delete", undefined, {}],
  ["scan", null, { value: {} }],
  ["scan", [], { value: {} }],
  ["read", 5n, { value: 5 }],
  ["generate", LONG, { id: String(LONG) }],
  ["generate", new Date(0), { id: "1970-01-01T00:00:00.000Z" }],
  ["acquire", true, {}],
  ["acquire", { token: LONG }, { token: String(LONG) }],
  ["watch", null, { value: [] }],
  ["write", status(201), {}],
])("%s can return %o", async (type, result, fields) => {
  expect(await replyTo(type, result)).toEqual({ type: `${type}_ok`, ...fields });
});

test.each([
  ["read", "5"],
  ["read", new Set([1])],
  ["read", [Number.NaN]],
  ["cas", 1],
  ["create", undefined],
  ["delete", 2],
  ["delete", "no"],
  ["delete", { deletedCount: 0 }],
  ["scan", undefined],
  ["scan", new Map()],
  ["scan", { a: "1" }],
  ["txn", null],
  ["txn", [["r", 1, Number.NaN]]],
  ["generate", undefined],
  ["dequeue", Number.NaN],
  ["acquire", 0],
  ["acquire", { acquired: false }],
  ["watch", false],
])("%s cannot return %o", async (type, result) => {
  expect(await replyTo(type, result)).toBe("unusable");
});

test.each(["write", "add", "delete", "enqueue", "release", "order"])(
  "a failure that %s returns is no acknowledgment",
  async (type) => {
    expect(await replyTo(type, status(500))).toBe("info: HTTP status 500 why");
    expect(await replyTo(type, new Error("full"))).toBe("info: full");
  },
);

test("release gets a long token with all its digits", async () => {
  const tokens = [];
  const client = { release: (_, token) => void tokens.push(token) };
  await callClient(client, { type: "release", key: "k", token: String(LONG) });
  expect(tokens).toEqual([LONG]);
});
