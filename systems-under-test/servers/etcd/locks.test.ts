import { once } from "node:events";
import { createServer } from "node:http";
import { expect, onTestFinished, test, vi } from "vitest";
import { EtcdLocks } from "./locks.ts";

const GRANT = { key: "a2V5", header: { revision: "9" } };

/** Acquires a lock from a gateway with these responses. A request whose response is null times out. */
async function acquireWith(responses) {
  const timeout = new AbortController();
  const spy = vi.spyOn(AbortSignal, "timeout").mockReturnValueOnce(timeout.signal);
  const gateway = createServer(({ url }, response) => {
    const { [url.slice("/v3/".length)]: body = { ID: "1" } } = responses;
    if (body === null) timeout.abort(new DOMException("timed out", "TimeoutError"));
    else response.writeHead(body.message ? 500 : 200).end(JSON.stringify(body));
  }).listen(0, "127.0.0.1");
  await once(gateway, "listening");
  const locks = new EtcdLocks(`http://127.0.0.1:${gateway.address().port}`);
  onTestFinished(() => {
    spy.mockRestore();
    locks.close();
    gateway.close();
  });
  return locks.acquire("a").catch(({ definite }) => (definite ? "fail" : "info"));
}

test.each([
  ["a busy lock is not granted", { "lock/lock": null }, null],
  [
    "a wait that cannot be canceled may still succeed",
    { "lock/lock": null, "lease/revoke": { message: "etcdserver: request timed out" } },
    "info",
  ],
  [
    "the token is the revision of the lock's key",
    { "lock/lock": GRANT, "kv/range": { kvs: [{ create_revision: "7" }] } },
    { token: 7 },
  ],
  [
    "a grant to an expired lease fails",
    {
      "lock/lock": GRANT,
      "kv/range": {},
      "lease/revoke": { message: "etcdserver: requested lease not found" },
    },
    "fail",
  ],
])("%s", async (_, responses, outcome) => {
  expect(await acquireWith(responses)).toEqual(outcome);
});
