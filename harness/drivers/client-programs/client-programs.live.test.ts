import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { clientProgram } from "../../cluster/server/client-program.ts";
import { localProgramHost } from "./client-process.ts";
import { ClientPrograms } from "./client-programs.ts";

/** It ignores the end of its input. */
const PROGRAM = `
  console.error("started");
  setTimeout(() => {}, 60000);
  require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
    const { id, method, params } = JSON.parse(line);
    if (method === "exit") process.exit(3);
    console.log(JSON.stringify({ id, result: { ...params, pid: process.pid } }));
  });`;

function start(command, firstResponseMs = 60_000) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-client-"));
  const programs = new ClientPrograms({
    folder,
    host: localProgramHost(folder, folder),
    firstResponseMs,
    printStatus() {},
  });
  onTestFinished(() => programs.close().then(() => rmSync(folder, { recursive: true })));
  const problems = [];
  programs.onProblem = (it) => problems.push(it);
  const { client } = ClientPrograms.serving(
    { client: clientProgram({ command, methods: ["cas", "exit"] }) },
    () => programs,
  );
  return { folder, open: () => client.open({ name: "n1" }), problems, programs };
}

test("a node's clients share a program, which restarts after an exit and ends with the run", async () => {
  const { folder, open, problems, programs } = start([process.execPath, "--eval", PROGRAM]);
  const first = await open().cas("k", 4, 5, false);
  expect(first).toMatchObject({ client: 1, args: ["k", 4, 5] });
  expect(await open().cas("k", 4, 5, true)).toEqual({
    client: 2,
    args: ["k", 4, 5, true],
    pid: first.pid,
  });
  await expect(open().exit()).rejects.toMatchObject({
    name: "Error",
    message: expect.stringContaining("status 3"),
  });
  const { pid } = await open().cas();
  await programs.close();
  expect(() => process.kill(pid, 0)).toThrow("ESRCH");
  expect(readFileSync(join(folder, "n1/client.log"), "utf8")).toBe("started\nstarted\n");
  expect(problems).toEqual([]);
});

test.each([
  [["./absent"], /ENOENT/, undefined],
  [["sh", "-c", "echo usage >&2"], /stderr:\nusage/, undefined],
  [["sleep", "60"], /Flush stdout/, 10],
])("%j is reported once", async (command, problem, firstResponseMs) => {
  const { open, problems } = start(command, firstResponseMs);
  for (let call = 0; call < 6; call++) await expect(open().cas()).rejects.toThrow();
  expect(problems).toEqual([expect.stringMatching(problem)]);
});

test.each([
  [{ command: "./client", methods: ["read"] }, '"./client"'],
  [{ command: ["a"], methods: [] }, "are []"],
  [{ command: ["a"], method: ["read"] }, "'method'"],
  [{ command: ["a"], methods: ["openWatchStream"] }, "openWatchStream"],
])("refuses %j", (options, message) => {
  expect(() => clientProgram(options)).toThrow(message);
});
