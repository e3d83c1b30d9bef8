import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { connectAgent } from "./agent-client.ts";
import { requestSchema } from "./protocol.ts";

const STATE = {
  drops: [{ from: "10.0.0.11", port: 7000, what: "everything" }],
  resets: [],
  packet: null,
  bandwidthKbit: null,
  peers: ["10.0.0.11"],
  peerPort: 7000,
};
const TARGET = { node: "n2", address: "10.0.0.11", port: 7000 };

it("matches replies to requests, in whatever order they come", async () => {
  const { client, requests, printStatus } = connect();
  const applied = client.apply(STATE);
  const probed = client.probe([TARGET], 100);
  expect(requests()).toEqual([
    { id: 1, op: "apply", state: STATE },
    { id: 2, op: "probe", targets: [TARGET], timeoutMs: 100 },
  ]);
  printStatus({ id: 2, ok: true, result: [{ node: "n2", outcome: "silent", connectUs: null }] });
  printStatus({ id: 1, ok: true, result: { ok: true, evidence: { rules: 1 }, tookMs: 7 } });
  expect(await applied).toEqual({ ok: true, evidence: { rules: 1 }, tookMs: 7 });
  expect(await probed).toEqual([{ node: "n2", outcome: "silent", connectUs: null }]);
});

it("reports an agent's error", async () => {
  const { client, printStatus } = connect();
  const applied = client.apply(STATE);
  printStatus({ id: 1, ok: false, error: "'iptables-restore' exited with 4" });
  await expect(applied).rejects.toThrow(
    "The network agent of n1 reported an error: 'iptables-restore' exited with 4.",
  );
});

it("rejects all requests, with the end of stderr, once the agent has exited", async () => {
  const { client, output, errors } = connect();
  const counters = client.counters();
  errors.write("Killed\n");
  await new Promise(setImmediate);
  output.end();
  await expect(counters).rejects.toThrow(
    "The network agent of n1 exited.\nThe end of its stderr:\nKilled",
  );
  await expect(client.capabilities()).rejects.toThrow("The network agent of n1 exited.");
  await client.ended;
});

it("times out", async () => {
  const { client } = connect({ deadlineMs: 20 });
  await expect(client.counters()).rejects.toThrow("did not respond to 'measure' within 20 ms");
});

it.each([
  ["garbage", "agent? which agent"],
  ["a malformed response", JSON.stringify({ id: 1, ok: true, result: { rules: 3 } })],
])("rejects on %s", async (_, line) => {
  const { client, output } = connect();
  const counters = client.counters();
  output.write(`${line}\n`);
  await expect(counters).rejects.toThrow(/of n1 (violated the protocol|sent a malformed response)/);
});

it.each([
  ["an invalid address", { drops: [{ from: "n2; reboot", port: 1 }] }],
  ["an invalid port", { drops: [{ from: "10.0.0.11", port: 0, what: "everything" }] }],
  ["zero bandwidth", { bandwidthKbit: 0 }],
])("rejects a state with %s", (_, wrong) => {
  const request = { id: 1, op: "apply", state: { ...STATE, ...wrong } };
  expect(requestSchema.safeParse(request).success).toBe(false);
});

function connect({ deadlineMs = 5000 } = {}) {
  const [input, output, errors] = [new PassThrough(), new PassThrough(), new PassThrough()];
  return {
    client: connectAgent({ input, output, errors }, { node: "n1", deadlineMs }),
    output,
    errors,
    requests: () =>
      String(input.read())
        .trim()
        .split("\n")
        .map((line) => requestSchema.parse(JSON.parse(line))),
    printStatus: (reply: object) => output.write(`${JSON.stringify(reply)}\n`),
  };
}
