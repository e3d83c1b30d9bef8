import { expect, test } from "vitest";
import * as servers from "../../harness/api/servers.ts";
import { assertPackages } from "../../harness/core/optional-packages.ts";
import { PORT, runPrograms } from "../../harness/simulator/nodejs/testing/run-programs.ts";

/** Prints what it receives, which puts that into the hash. It plays along with some handshakes, and ignores requests. */
const PEER = `import net from "node:net";
  const { SERVER } = process.env;
  const INFO = { server_id: "s", version: "2.10.0", headers: true, jetstream: true, max_payload: 1e6 };
  net.createServer((socket) => {
    if (SERVER === "nats") socket.write("INFO " + JSON.stringify(INFO) + "\\r\\n");
    if (/mariadb|galera|mysql/.test(SERVER))
      socket.write(Buffer.concat([Buffer.of(51, 0, 0, 0, 10), Buffer.from("10.1\\0" + "1111saltsalt\\0"),
        Buffer.of(255, 247, 33, 2, 0, 0, 0, 21), Buffer.alloc(10), Buffer.from("saltsaltsalt\\0\\0")]));
    socket.on("error", () => {}).on("data", (data) => {
      console.log(data.toString("hex"));
      if (data.includes("PING\\r\\n") && SERVER === "nats") socket.write("PONG\\r\\n");
    });
  }).listen(${PORT});`;

const CALLS = {
  write: ["k", 1],
  add: ["k", 1],
  enqueue: ["k", 1],
  writeBatch: [[["k", "v"]], 1],
};

test.each(Object.entries(servers))(
  "the client and the probes of %s send the same bytes in two simulated runs",
  async (name, { definition, settings }) => {
    const { client: Client, clientPackages, isLeader, ready } = definition;
    await assertPackages(name, clientPackages);
    const address = { name: "n1", host: "n1", port: PORT, peerPort: PORT };
    const ports = new Proxy({}, { get: () => PORT });
    const node = { ...address, address, ports, url: `http://n1:${PORT}` };
    const initial = Object.fromEntries(settings.map((it) => [it.name, it.initial]));
    const endpoint = { ...node, nodes: [node], settings: initial };
    const run = () =>
      runPrograms({
        files: { "main.mjs": PEER },
        env: { SERVER: name },
        async drive(_, wait) {
          await wait(1_000);
          const errors = [];
          const client = new Client(endpoint);
          const calls = Object.entries(CALLS).map(
            ([method, args]) =>
              async () =>
                client[method]?.(...args),
          );
          for (const probe of [ready, isLeader])
            calls.push(async () => probe?.({ ...endpoint, signal: AbortSignal.timeout(1_000) }));
          for (const call of calls)
            await Promise.race([call().catch((it) => errors.push(String(it))), wait(5_000)]);
          client.close?.();
          await wait(1_000);
          return errors;
        },
      });
    const first = await run();
    expect(first.lines).not.toEqual([]);
    expect(first.result.join()).not.toMatch(/Cannot |is not (a |defined)/);
    expect(await run()).toEqual(first);
  },
);
