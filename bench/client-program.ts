import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { clientProgram, defineSystem, httpClient, run } from "../harness/api/index.ts";
import { packageRoot } from "../harness/node/compiled-entry.ts";

/**
 * Successful operations a second in whole runs at an unreachable rate: the tutorial's Go client, against the same requests
 * from `httpClient`. The server keeps its data in memory, so that the clients' cost shows. Needs Go.
 */
const SECONDS = 4;
const ROUNDS = 3;
const SERVER = `
  const values = new Map();
  require("node:http").createServer((request, response) => {
    let body = "";
    request.on("data", (chunk) => (body += chunk)).on("end", () => {
      const { op, key, from, value } = JSON.parse(body);
      const isSet = op === "write" || (op === "cas" && values.get(key) === from);
      if (isSet) values.set(key, value);
      response.end(JSON.stringify(op === "read" ? (values.get(key) ?? null) : isSet));
    });
  }).listen(process.env.PORT, "127.0.0.1");`;

const out = mkdtempSync(join(tmpdir(), "faultline-bench-"));
const program = join(out, "client");
await execa("go", ["build", "-o", program, "./client"], {
  cwd: join(packageRoot(), "examples/go-store"),
  env: { CGO_ENABLED: "0" },
});
const inGo = clientProgram({
  command: ({ url }) => [program, url],
  methods: ["read", "write", "cas"],
});
const inTypeScript = httpClient({
  read: (key) => ({ path: "/command", json: { op: "read", key } }),
  write: (key, value) => ({ path: "/command", json: { op: "write", key, value } }),
  cas: (key, from, value) => ({ path: "/command", json: { op: "cas", key, from, value } }),
});

for (let round = 0; round < ROUNDS; round++) {
  const [baseline, rate] = [await rateOf(inTypeScript), await rateOf(inGo)];
  console.log(
    `TypeScript ${baseline}/s, client program ${rate}/s, ratio ${(rate / baseline).toFixed(2)}`,
  );
}
rmSync(out, { recursive: true });

async function rateOf(client: typeof inGo): Promise<number> {
  const command = [process.execPath, "--eval", SERVER];
  const system = defineSystem({ name: "memory", command, count: 1, sharesNetwork: true, client });
  const { verdict } = await run({
    system,
    on: "local",
    out,
    faults: "none",
    rate: 100_000,
    concurrency: 16,
    timeLimit: SECONDS,
  });
  if (verdict.valid !== true) throw new Error(verdict.reason);
  return Math.round(verdict.ops.total.ok / SECONDS);
}
