// Correct services that a simulator with shared state would fail.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { defineSystem, run } from "../../api/index.ts";
import { runPrograms, writeProject } from "./testing/run-programs.ts";

// This comes after Faultline, which must load before a package saves the functions of node:crypto.
const { WebSocket } = await import("ws");

const SEEDS = Number(process.env.SYSTEM_SEEDS ?? 5);

const out = mkdtempSync(join(tmpdir(), "faultline-isolation-"));
const project = writeProject({
  "store.mjs": `
    import { appendFileSync, readFileSync } from "node:fs";
    const file = process.env.HOME + "/values";
    export const handlers = new Map();
    export function handle(key, value) {
      if (value) appendFileSync(file, "\\n" + key + " " + value + ";", { flush: true });
      const rows = readFileSync(file, { encoding: "utf8", flag: "a+" }).matchAll(/^(\\S+) (\\d+);/gm);
      return JSON.stringify([...rows].filter((row) => row[1] === key).map((row) => Number(row[2])));
    }`,
  "serve.mjs": `
    import { createServer } from "node:http";
    export const serve = (handle) =>
      createServer(({ url }, response) => response.end(handle(...url.split("/").slice(1)))).listen(process.env.PORT);`,
  "routes/values.mjs":
    'import { handle, handlers } from "../store.mjs"; handlers.set("values", handle);',
  "route-loader.mjs": `
    import { readdirSync } from "node:fs";
    import { serve } from "./serve.mjs";
    import { handlers } from "./store.mjs";
    for (const file of readdirSync(new URL("routes", import.meta.url))) await import("./routes/" + file);
    serve((...args) => handlers.get("values")(...args));`,
  "pid-file.mjs": `
    import { readFileSync, writeFileSync } from "node:fs";
    import { serve } from "./serve.mjs";
    import { handle } from "./store.mjs";
    const file = process.env.HOME + "/pid";
    const isRunning = (pid) => { try { return pid > 0 && process.kill(pid, 0); } catch { return false; } };
    if (isRunning(Number(readFileSync(file, { encoding: "utf8", flag: "a+" })))) process.exit(1);
    writeFileSync(file, String(process.pid));
    serve(handle);`,
  "tracer.mjs": `
    import { subscribe } from "node:diagnostics_channel";
    import http from "node:http";
    import { serve } from "./serve.mjs";
    import { handle } from "./store.mjs";
    const { emit } = http.Server.prototype;
    http.Server.prototype.emit = function (type, request, ...rest) {
      if (type === "request") request.spans.push("emit");
      if (type === "request" && request.spans.length !== 2) throw new Error("traced by another process");
      return emit.call(this, type, request, ...rest);
    };
    subscribe("http.server.request.start", ({ request }) => (request.spans ??= []).push("channel"));
    serve(handle);`,
  "websocket.mjs": `
    import { WebSocketServer } from "ws";
    import { handle } from "./store.mjs";
    new WebSocketServer({ port: Number(process.env.PORT) }).on("connection", (socket) =>
      socket.on("error", () => {}).on("message", (path) => socket.send(handle(...String(path).split("/")))));`,
  "refused.mjs": `
    import { execSync } from "node:child_process";
    import { serve } from "./serve.mjs";
    import { handle } from "./store.mjs";
    serve((key, value) => {
      try { execSync("true"); } catch { if (process.env.DEPENDS === "yes") return "[]"; }
      return handle(key, value);
    });`,
});
afterAll(() => {
  for (const folder of [out, project]) rmSync(folder, { recursive: true });
});

class HttpClient {
  constructor(readonly node) {}
  async send(path) {
    return (await fetch(`${this.node.url}/${path}`)).text();
  }
  async add(key, value) {
    await this.send(`${key}/${value}`);
  }
  async read(key) {
    return JSON.parse(await this.send(key));
  }
}

class WebSocketClient extends HttpClient {
  send(path) {
    const socket = new WebSocket(this.node.url).on("open", () => socket.send(path));
    return new Promise((resolve, reject) =>
      socket.on("message", resolve).on("error", reject),
    ).finally(() => socket.close());
  }
}

const systemOf = (name: string, client = HttpClient, env = {}) =>
  defineSystem({
    name,
    command: ["node", join(project, `${name}.mjs`)],
    env: ({ port }) => ({ PORT: String(port), ...env }),
    count: 1,
    workloads: ["set"],
    client,
  });

const SHORT = {
  on: "sim",
  nemesis: ["kill"],
  nemesisInterval: 1,
  timeLimit: 8,
  rate: 4,
  out,
} as const;

test.each(["route-loader", "pid-file", "tracer"])(
  `the service %s is valid in ${SEEDS} seeds`,
  async (name) => {
    const system = systemOf(name);
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { reason, valid } = await run({ ...SHORT, system, seed });
      expect(valid, `seed ${seed}: ${reason}`).toBe(true);
    }
  },
);

test("a seed gives the same run after other seeds, with a client that uses ws", async () => {
  const options = { ...SHORT, system: systemOf("websocket", WebSocketClient) };
  const first = await run({ ...options, seed: 1 });
  expect(first.valid).toBe(true);
  await run({ ...options, seed: 2 });
  expect((await run({ ...options, seed: 1 })).verdict.hash).toBe(first.verdict.hash);
});

test("a caught refusal makes a run unknown, with or without a violation", async () => {
  const message = expect.stringMatching(/used child_process\.execSync at \S*refused\.mjs:6:/);
  const runWith = (DEPENDS: string) =>
    run({ ...SHORT, system: systemOf("refused", HttpClient, { DEPENDS }), seed: 1 });
  expect((await runWith("no")).verdict).toMatchObject({
    valid: "unknown",
    unknownBecause: "weak-test",
    notTested: expect.arrayContaining([{ kind: "simulator-limit", message }]),
  });
  expect(await runWith("yes")).toMatchObject({ valid: "unknown", reason: message });
});

test("TypeScript emits decorator metadata, also for types from other files", async () => {
  const { lines } = await runPrograms({
    files: {
      "main.ts": `
        import { Color, Service } from "./types";
        const decorated = (..._: unknown[]) => {};
        (Reflect as any).metadata = (key, type) => () => console.log(key, type.name, typeof __dirname);
        class Entity { @decorated color: Color; @decorated service: Service; }`,
      "types.ts": 'export enum Color { Red = "red" }\nexport class Service {}',
      "tsconfig.json":
        '{ "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
    },
  });
  expect(lines).toEqual(["design:type String string", "design:type Service string"]);
});
