import { spawn } from "node:child_process";
import { once } from "node:events";
import { Redis } from "ioredis";
import { reservePorts } from "../harness/cluster/server/reserve-ports.ts";
import { installPatches } from "../harness/simulator/nodejs/event-loop.ts";
import { simulateRedis } from "../harness/simulator/servers/redis/testing/simulate-redis.ts";
import { cpuMsOf } from "./support/tree-cpu.ts";

/**
 * Measures Redis in the simulator, in CPU time of this process and the server together.
 * - A SET through ioredis, against the same server and client outside the simulator, on loopback.
 * - A run with one PING, which is the cost of a reset between seeds.
 * - The same run with a blocked client and a day of virtual time.
 *
 *     node dist/bench/sim-redis.js
 */
const COMMAND_COUNT = 30_000;
const RUN_COUNT = 100;
const DAY_MS = 86_400_000;

const outsideUs = await commandOutsideUs();
installPatches();
const simulateWrites = (count: number) =>
  simulateRedis({}, ({ connect }) => write(connect(), count));
await simulateWrites(COMMAND_COUNT / 3);
const insideUs = (1_000 * (await cpuMsOf(() => simulateWrites(COMMAND_COUNT)))) / COMMAND_COUNT;
const ratio = (insideUs / outsideUs).toFixed(2);
console.log(
  `command: ${insideUs.toFixed(0)} us, and ${outsideUs.toFixed(0)} us outside the simulator (${ratio})`,
);
console.log(`reset: ${(await runMs(0)).toFixed(1)} ms`);
console.log(`reset and an idle day: ${(await runMs(DAY_MS)).toFixed(1)} ms`);

async function write(client: Redis, count: number): Promise<void> {
  for (let index = 0; index < count; index++) await client.set(`key${index % 1_000}`, index);
}

async function commandOutsideUs(): Promise<number> {
  const [port = 0] = (await reservePorts(1)).ports;
  const flags = ["--bind", "127.0.0.1", "--port", `${port}`, "--save", ""];
  const server = spawn("redis-server", flags, { stdio: "ignore" });
  const client = new Redis(port, "127.0.0.1").on("error", () => {});
  try {
    await write(client, COMMAND_COUNT / 3);
    return (1_000 * (await cpuMsOf(() => write(client, COMMAND_COUNT)))) / COMMAND_COUNT;
  } finally {
    client.disconnect();
    server.kill();
    await once(server, "exit");
  }
}

async function runMs(idleMs: number): Promise<number> {
  const totalMs = await cpuMsOf(async () => {
    for (let count = 0; count < RUN_COUNT; count++)
      await simulateRedis({}, async ({ connect, wait }) => {
        const client = connect();
        await client.ping();
        client.blpop("list", 0).catch(() => {});
        await wait(idleMs);
      });
  });
  return totalMs / RUN_COUNT;
}
