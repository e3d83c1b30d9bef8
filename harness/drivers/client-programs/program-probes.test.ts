import { expect, test } from "vitest";
import { clientProgram } from "../../cluster/server/client-program.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { roleFrom } from "../../system/role-schema.ts";
import { ClientPrograms } from "./client-programs.ts";

const ENDPOINT = { name: "n1", signal: new AbortController().signal };

/** A role whose program answers each method with its entry in `results`, without any process. */
function roleWith(results, options = {}) {
  const [requests, problems] = [[], []];
  const start = ({ onStdout }) => ({
    ended: new Promise(() => {}),
    isRunning: true,
    write(line) {
      const { id, method, params } = JSON.parse(line);
      requests.push({ method, ...params });
      onStdout(`${JSON.stringify({ id, result: results[method] })}\n`);
    },
  });
  const programs = new ClientPrograms({
    host: { clock: createRealClock(), logOf: () => "", start },
    printStatus: (it) => problems.push(it),
  });
  const client = clientProgram({ command: ["client"], methods: Object.keys(results) });
  const role = ClientPrograms.serving(roleFrom({ client, ...options }, false, {}), () => programs);
  return { problems, requests, role };
}

test("a program answers the probes that it lists", async () => {
  const { requests, role } = roleWith({ ready: false, isLeader: true });
  expect([await role.ready(ENDPOINT), await role.isLeader(ENDPOINT)]).toEqual([false, true]);
  expect(requests).toEqual([
    { method: "ready", client: 0, args: [] },
    { method: "isLeader", client: 0, args: [] },
  ]);
  expect(roleWith({ ready: true }).role.isLeader).toBeUndefined();
});

test("the definition's own probes come first", async () => {
  const own = { ready: () => true, isLeader: () => false };
  const { requests, role } = roleWith({ ready: false, isLeader: true }, own);
  expect([await role.ready(ENDPOINT), await role.isLeader(ENDPOINT)]).toEqual([true, false]);
  expect(requests).toEqual([]);
});

test("the program does not start while the node's port is closed", async () => {
  const { requests, role } = roleWith({ ready: true }, { port: 8_080 });
  expect(await role.ready({ ...ENDPOINT, isListening: () => false })).toBe(false);
  expect(requests).toEqual([]);
});

test("a result that is not a boolean stops the run", async () => {
  const { problems, role } = roleWith({ isLeader: "Follower" });
  await expect(role.isLeader(ENDPOINT)).rejects.toThrow();
  expect(problems).toEqual([expect.stringContaining('n1 returned "Follower" for isLeader')]);
});
