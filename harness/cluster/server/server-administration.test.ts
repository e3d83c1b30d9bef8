import { expect, test } from "vitest";
import { createRealClock } from "../../core/time/real-clock.ts";
import { addressOf, reachedAt } from "./endpoint.ts";
import { ServerAdapter } from "./server-adapter.ts";
import { serverAdministration } from "./server-administration.ts";
import { DefiniteFailure } from "./server-client.ts";

const ENDPOINT = {
  ...reachedAt(addressOf("n1", "10.0.0.1", { client: 80 }), "127.0.0.1", 8_080),
  nodes: [],
  settings: {},
};

/** A server definition with only these admin operations. */
function serverWith(administration) {
  const server = { administration, isLeader: () => true, ready: () => true, client: class {} };
  const adapter = new ServerAdapter(createRealClock(), server, ENDPOINT);
  const ask = async (body) =>
    (await adapter.answer({ src: "c1", dest: "n1", body: { msg_id: 1, ...body } })).body;
  return { ask, words: serverAdministration(server) };
}

test("membership changes and leadership transfers call the server's admin functions", async () => {
  const members = new Set(["n1", "n2"]);
  const { ask, words } = serverWith({
    members: async () => [...members],
    async changeMembers(_, { add, remove }) {
      for (const node of add) members.add(node);
      for (const node of remove) members.delete(node);
    },
    async transferLeadership(_, to) {
      if (!members.has(to)) throw new DefiniteFailure(`${to} is no member`);
    },
  });
  const change = words.changeRequest({ add: ["n3"], remove: ["n1"] });
  expect(await ask(change)).toMatchObject({ type: "faultline.change-members_ok" });
  const { view } = await ask({ type: "faultline.inspect" });
  expect(words.membersIn(view)).toEqual(["n2", "n3"]);
  expect(await ask(words.transferRequest("n3"))).toMatchObject({ type: "faultline.hand-over_ok" });
  expect(await ask(words.transferRequest("n1"))).toMatchObject({
    code: 11,
    text: "n1 is no member",
  });
});

test("a server without admin functions has no admin requests", () => {
  expect(serverWith(undefined).words).toBeUndefined();
  const { words } = serverWith({ members: async () => [], changeMembers: async () => {} });
  expect(words.transferRequest).toBeUndefined();
});

test("replies have an operation's text, and the members that the server chose", async () => {
  const { ask, words } = serverWith({
    changeMembers: async () => ({ chosenMembers: ["n2"] }),
    maintenance: { reindex: ({ name }) => `index of ${name}` },
  });
  const [{ request }] = words.operationsOn(["n1"], {});
  expect(await ask(request)).toMatchObject({ detail: "index of n1" });
  expect(await ask(words.changeRequest({ add: [], remove: ["n2"] }))).toMatchObject({
    chosenMembers: ["n2"],
  });
});

test.each([
  [() => new Response("no such route", { status: 404 }), "error"],
  [() => [new Response(), new Response("", { status: 500 })], "error"],
  [() => ({ statusCode: 503 }), "error"],
  [() => ({ status: 1, stderr: "" }), "error"],
  [() => ({ ok: 0 }), "error"],
  [() => ({ error: "busy" }), "error"],
  [() => new Error("busy"), "error"],
  [() => false, "error"],
  [() => new Response(), "ok"],
  [() => ({ status: 200, error: null }), "ok"],
  [() => ({ status: 0, stderr: "" }), "ok"],
  [() => 0, "ok"],
])("an operation such as %s ends with %s", async (run, outcome) => {
  const { ask, words } = serverWith({
    changeMembers: run,
    transferLeadership: run,
    maintenance: { run },
  });
  const [{ request }] = words.operationsOn(["n1"], {});
  const change = words.changeRequest({ add: [], remove: ["n2"] });
  for (const it of [request, change, words.transferRequest("n2")])
    expect((await ask(it)).type.split("_").at(-1)).toBe(outcome);
});
