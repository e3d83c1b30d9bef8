import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { MockService } from "../cluster/server/mock-service.ts";
import { mockService } from "./mock-role.ts";

const KEYED = { idempotencyKey: ({ json }) => json.key, faults: [] };

/** Serves a mock on loopback, with a clock that the test sets. */
async function serve({ mock }) {
  const clock = { ms: 0, now: () => clock.ms * 1e6 };
  const service = new MockService("provider", mock, 1, clock);
  service.observer = { record() {}, taskOf: (_, { json }) => json.id };
  const server = service.createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  async function post(body, path = "/") {
    const url = `http://127.0.0.1:${server.address().port}${path}`;
    const response = await fetch(url, { method: "POST", body: JSON.stringify(body) });
    return { status: response.status, text: await response.text() };
  }
  const statusOf = async (...args) => (await post(...args)).status;
  return { clock, effects: service.effects, post, statusOf };
}

test("a key in the body drops a repetition, whatever its parameters, until the key expires", async () => {
  const { clock, effects, statusOf } = await serve(mockService({ ...KEYED, keyLifetime: "5m" }));
  for (const [id, ms] of [0, 299_999, 300_000].entries()) {
    clock.ms = ms;
    expect(await statusOf({ key: "a", id })).toBe(200);
  }
  expect(effects).toEqual(["0", "2"]);
});

test("changed parameters are rejected, but reordered ones are not", async () => {
  const { effects, statusOf } = await serve(
    mockService({ ...KEYED, rejectChangedParameters: true }),
  );
  await statusOf({ key: "a", id: 1 });
  expect(await statusOf({ key: "a", id: 2 })).toBe(400);
  expect(await statusOf({ key: "a", id: 1 }, "/refunds")).toBe(400);
  expect(await statusOf({ id: 1, key: "a" })).toBe(200);
  expect(effects).toEqual(["1"]);
});

test("a key is in use until its first call has been answered", async () => {
  const { post, statusOf } = await serve(
    mockService({
      ...KEYED,
      rejectConcurrentCalls: true,
      respond: async () => ({ text: `meanwhile ${await statusOf({ key: "a" })}` }),
    }),
  );
  expect(await post({ key: "a" })).toEqual({ status: 200, text: "meanwhile 409" });
  expect(await statusOf({ key: "a" })).toBe(200);
});

test.each([
  [true, 402, 402],
  [true, 500, 500],
  [true, 429, 200],
  [false, 500, 200],
])("with storeErrors %s, a retry after %i gets %i", async (storeErrors, first, second) => {
  const { statusOf } = await serve(
    mockService({
      ...KEYED,
      storeErrors,
      state: () => [first],
      respond: (_, errors) => ({ status: errors.pop() }),
    }),
  );
  expect([await statusOf({ key: "a" }), await statusOf({ key: "a" })]).toEqual([first, second]);
});

test.each([
  ["error-after-effect", 500, true],
  ["rate-limit", 429, false],
])("a retry after %s succeeds, with one effect in all", async (fault, status, isPerformed) => {
  const { effects, statusOf } = await serve(
    mockService({ ...KEYED, storeErrors: true, faults: [fault], maxFaultsPerTask: 1 }),
  );
  let id = 1;
  while ((await statusOf({ key: id, id })) !== status) expect(id++).toBeLessThan(50);
  expect(effects.includes(String(id))).toBe(isPerformed);
  expect(await statusOf({ key: id, id })).toBe(200);
  expect(effects).toHaveLength(id);
});

test.each([
  [{ json: { ok: false } }, []],
  [{ text: '{"errors":[{"message":"no"}]}' }, []],
  [{ text: "ERR", performed: false }, []],
  [{ json: { error: null, errors: [] } }, ["1", "2"]],
  [{ status: 502, performed: true }, ["1", "2"]],
])("a batch with the response %j has the effects %j", async (response, expected) => {
  const { effects, post } = await serve(mockService({ faults: [], respond: () => response }));
  await post({ id: [1, 2] });
  expect(effects).toEqual(expected);
});

test("each run has its own state, which does not change a stored response", async () => {
  const role = mockService({
    ...KEYED,
    state: () => [],
    respond({ json }, keys) {
      keys.push(json.key);
      return { json: keys };
    },
  });
  for (const { post } of [await serve(role), await serve(role)]) {
    await post({ key: 1 });
    expect((await post({ key: 2 })).text).toBe("[1,2]");
    expect((await post({ key: 1 })).text).toBe("[1]");
  }
});

test("a rule for keys needs a key", () => {
  expect(() => mockService({ keyLifetime: "5m" })).toThrow("no idempotency key");
});
