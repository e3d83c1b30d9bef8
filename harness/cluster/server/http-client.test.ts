import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { afterAll, expect, test } from "vitest";
import { httpClient } from "./http-client.ts";
import { requestsOf } from "./server-requests.ts";

/** Responds with the status in the path and the body in the query, or else with the request itself. */
const server = createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url, "http://x");
  const { method, headers } = request;
  const echo = {
    method,
    type: headers["content-type"],
    key: headers.key,
    body: await text(request),
  };
  if (pathname === "/reset") return void response.destroy();
  response
    .writeHead(Number(pathname.slice(1)))
    .end(searchParams.get("body") ?? JSON.stringify(echo));
});
await once(server.listen(0, "127.0.0.1"), "listening");
afterAll(() => server.close());

async function send(name, request, options = {}, port = server.address().port) {
  const client = new (httpClient({ [name]: () => request }, options))({ host: "127.0.0.1", port });
  try {
    return { ok: await client[name]() };
  } catch (error) {
    return error.definite ? "fail" : "info";
  } finally {
    client.close();
  }
}

test.each([
  ["POST", "/400", "fail"],
  ["POST", "/429", "fail"],
  ["POST", "/408", "info"],
  ["POST", "/303", "info"],
  ["POST", "/500", "info"],
  ["POST", "/503", "info"],
  ["POST", "/reset", "info"],
  ["GET", "/500", "info"],
  ["GET", "/reset", "info"],
])("%s %s completes as %s", async (method, path, outcome) => {
  expect(await send("submit", { method, path })).toBe(outcome);
});

test.each(["/500", "/reset"])(
  "GET %s is definite for a request that changes nothing",
  async (path) => {
    expect(await send("sent", { path })).toBe("fail");
  },
);

test.each([
  ["write", "/202?body="],
  ["reserve", "/202?body="],
  ["submit", '/200?body={"error":"busy"}'],
  ["submit", '/200?body={"accepted":false}'],
  ["cas", '/200?body={"ok":false,"error":"timeout"}'],
  ["cas", '/200?body={"updated":0}'],
  ["reserve", '/200?body={"ok":false,"reserved":true}'],
  ["reserve", '/200?body={"ok":true,"soldOut":true}'],
  ["reserve", '/201?body={"status":"waitlisted"}'],
  ["reserve", '/200?body={"seat":null}'],
  ["reserve", "/200?body=Sold out"],
])("%s of %s is ambiguous, unless result reads it", async (name, path) => {
  const request = { method: "POST", path: encodeURI(path) };
  expect(await send(name, request)).toBe("info");
  expect(await send(name, { ...request, result: () => false })).toEqual({ ok: false });
});

test("a refused connection is definite", async () => {
  const closed = createServer();
  await once(closed.listen(0, "127.0.0.1"), "listening");
  const { port } = closed.address();
  await once(closed.close(), "close");
  expect(await send("submit", { method: "POST", path: "/200" }, {}, port)).toBe("fail");
});

test("a request overrides the client's rules, which override the defaults", async () => {
  const options = { outcome: ({ status }) => (status === 503 ? "fail" : undefined) };
  expect(await send("submit", { json: 1, path: "/503" }, options)).toBe("fail");
  expect(await send("submit", { json: 1, path: "/500" }, options)).toBe("info");
  expect(
    await send("submit", { json: 1, path: "/503?body=7", outcome: () => "ok" }, options),
  ).toEqual({ ok: 7 });
  expect(await send("submit", { json: 1, path: "/reset" }, { errorOutcome: () => "fail" })).toBe(
    "fail",
  );
});

test("sends JSON, forms and headers", async () => {
  expect(
    await send("submit", { path: "/200", json: { id: 1 } }, { headers: { key: "k" } }),
  ).toEqual({
    ok: { method: "POST", type: "application/json", key: "k", body: '{"id":1}' },
  });
  const request = {
    method: "put",
    path: "/200",
    form: { "a[b]": 1 },
    result: ({ json }) => json.body,
  };
  expect(await send("submit", request)).toEqual({ ok: "a%5Bb%5D=1" });
});

test.each([
  ["read", "/404", null],
  ["cas", "/412", false],
  ["submit", "/202?body=Later", "Later"],
  ["cas", '/200?body={"ok":true,"data":{"swapped":false}}', false],
  ["reserve", '/200?body={"success":true,"reserved":false}', false],
  ["reserve", '/200?body={"id":3,"left":0,"error":null}', true],
  ["reserve", '/201?body={"id":3,"paid":false}', true],
  ["reserve", "/200?body=OK", true],
  ["reserve", "/409", false],
  ["reserve", "/201?body=", true],
  ["reserve", "/200?body=false", false],
  ["reserve", '/200?body={"ok":false}', false],
  ["reserve", '/200?body={"error":"none"}', false],
])("%s of %s returns %s", async (name, path, ok) => {
  expect(await send(name, { method: "POST", path: encodeURI(path) })).toEqual({ ok });
});

test("the routes are the client's requests, and a wrong one is named", () => {
  expect(requestsOf(httpClient({ add: () => ({ path: "/" }) }))).toEqual(["add"]);
  expect(() => httpClient({ add: { path: "/" } })).toThrow("The route add");
});

test.each([
  ["/409", true],
  ["/422", true],
  ["/401", undefined],
  ["/429", false],
  ["/503", false],
  ["/reset", false],
])("the failure of GET %s has served: %s", async (path, served) => {
  const Client = httpClient({ buy: () => ({ path }) });
  const client = new Client({ host: "127.0.0.1", port: server.address().port });
  await expect(client.buy()).rejects.toMatchObject({ definite: true, served });
  client.close();
});

test.each([
  ["ranges", "delete", "/404", false],
  ["ranges", "delete", "/200?body=true", null],
  ["ranges", "delete", "/200?body=1", 1],
  ["ranges", "delete", '/200?body={"deleted":0}', 0],
  ["ranges", "delete", '/200?body={"found":true}', true],
  ["ranges", "delete", '/200?body={"revision":7}', null],
  ["unique-ids", "generate", "/200?body=9007199254740993", "9007199254740993"],
  ["ranges", "create", "/201?body=", true],
  ["ranges", "create", "/409", false],
  ["orders", "create", "/201?body=7", 7],
])(
  "in the workload %s, %s with the response %s returns %s",
  async (workload, name, path, result) => {
    const Client = httpClient({ [name]: () => ({ method: "POST", path }) });
    const client = new Client({ host: "127.0.0.1", port: server.address().port, workload });
    expect(await client[name]().finally(() => client.close())).toBe(result);
  },
);
