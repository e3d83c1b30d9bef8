import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { SourceMap } from "node:module";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { WebSocket } from "ws";
import { FAILING, failingPrograms, placeOf } from "./testing/failing-programs.ts";

const options = { timeout: 180_000 };

function programs() {
  const project = failingPrograms();
  afterAll(() => rmSync(project.out, { recursive: true }));
  return project;
}

describe("a power loss that discards an acknowledged write", options, () => {
  const { faultline, latest } = programs();
  const append = placeOf("store.ts", "appendFile");
  const traceOf = async (flags = "") =>
    JSON.parse((await faultline(`replay ${latest} --trace --json${flags}`)).stdout);

  test("is told with the file, the write and its line", async () => {
    const { exitCode, stdout } = await faultline(`run ${FAILING.store}`);
    expect(exitCode, stdout).toBe(1);
    expect(stdout).toMatch(new RegExp(`lost: write entries.log {"key".* ${append}\n`));
    expect(stdout).toMatch(new RegExp(`POST /0/\\d+ → 200 +${placeOf("store.ts", "end()")}\n`));
    expect(stdout.split("\n").length).toBeLessThanOrEqual(25);
  });

  test("--trace prints the same run, and filters by node and time", async () => {
    const all = await traceOf();
    expect(all.hash).toBe(JSON.parse(readFileSync(join(latest, "verdict.json"), "utf8")).hash);
    const some = await traceOf(" --node n1 --from 1 --to 3");
    const isWanted = ({ atUs, node, text }) =>
      atUs >= 1e6 && atUs <= 3e6 && (node === "n1" || (node === "nemesis" && text.includes("n1")));
    expect(some.events).toEqual(all.events.filter(isWanted));
    expect(some.events.length).toBeGreaterThan(5);
    const { stdout } = await faultline(`replay ${latest} --trace`);
    expect(stdout).toMatch(
      new RegExp(`#\\d+ +[\\d.]+ s +n1 +file +write entries.log .* ${append}\n`),
    );
  });

  test.each([
    ["--trace --node n2", "n1"],
    ["--break-at 999999", "have the numbers 0 to"],
    ["--node n1", "Add --trace"],
    ["--trace --on local", "needs the simulator"],
  ])("%s is refused with a hint", async (flags, hint) => {
    const { exitCode, stderr } = await faultline(`replay ${latest} ${flags}`);
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining(hint)]);
  });

  test("--break-at stops in the user's call, where a debugger reads a variable and finds the TypeScript line", async () => {
    const writes = (await traceOf()).events.filter(({ text }) => text.startsWith("write "));
    const { event, text } = writes[1];
    const replay = faultline(`replay ${latest} --break-at ${event} --inspect-port 0`, {
      FAULTLINE_WATCHDOG_SECONDS: "0.001",
    });
    let stderr = "";
    replay.stderr.on("data", (data) => {
      stderr += data;
    });
    await expect.poll(() => stderr, { timeout: 120_000 }).toContain("Waiting for a debugger");
    const [url] = /ws:\S+/.exec(stderr);
    const { call, received } = await debuggerAt(url);
    await call("Debugger.enable");
    await call("Runtime.runIfWaitingForDebugger");
    const { callFrames } = (await received(({ method }) => method === "Debugger.paused")).params;
    const script = (await received(({ params }) => params?.url?.includes("store.ts"))).params;
    const { callFrameId, location } = callFrames.find(
      (it) => it.location.scriptId === script.scriptId,
    );
    const expression = "JSON.stringify(entry)";
    const { result } = await call("Debugger.evaluateOnCallFrame", { callFrameId, expression });
    expect(text).toBe(`write entries.log ${result.value}`);
    const map = new SourceMap(JSON.parse(Buffer.from(script.sourceMapURL.split(",")[1], "base64")));
    const { originalLine, originalSource } = map.findEntry(
      location.lineNumber,
      location.columnNumber,
    );
    expect(`${originalSource}:${originalLine + 1}`).toMatch(new RegExp(`/${append}$`));
    void call("Debugger.resume");
    expect((await replay).exitCode).toBe(1);
  });
});

describe("lines of code", { ...options, tags: ["nightly"] }, () => {
  const { faultline, latest } = programs();

  test("are right for statements that wait in a pool and pass through a helper", async () => {
    await faultline(`run ${FAILING.race}`);
    const { events } = JSON.parse((await faultline(`replay ${latest} --trace --json`)).stdout);
    for (const keyword of ["SELECT", "DELETE", "INSERT"]) {
      const sent = events.filter(({ text }) => text.startsWith(`to db1: ${keyword}`));
      expect(sent.length).toBeGreaterThan(10);
      expect(new Set(sent.flatMap(({ source }) => source))).toEqual(
        new Set([placeOf("pooled.mjs", keyword)]),
      );
    }
  });

  test.each([
    ["rejection", "an unhandled rejection", "promise was created", "const audit"],
    ["event", "an 'error' event without a listener on Socket", "socket was opened", "= connect("],
  ])("explain a crash: %s", async (name, how, origin, code) => {
    const { stdout } = await faultline(`run ${FAILING[name]}`);
    expect(stdout).toMatch(/crashed: Error: (ENOENT|no route)/);
    expect(stdout).toContain(`this was ${how}`);
    expect(stdout).toMatch(new RegExp(`${origin} at +${placeOf("crashing.mjs", code)}\n`));
  });
});

/** A client of the inspector's protocol. */
async function debuggerAt(url) {
  const socket = new WebSocket(url);
  const messages = [];
  socket.on("message", (data) => messages.push(JSON.parse(data)));
  await once(socket, "open");
  const received = async (matches) => {
    while (!messages.some(matches)) await once(socket, "message");
    return messages.find(matches);
  };
  let lastId = 0;
  const call = async (method, params = {}) => {
    const id = ++lastId;
    socket.send(JSON.stringify({ id, method, params }));
    return (await received((it) => it.id === id)).result;
  };
  return { call, received };
}
