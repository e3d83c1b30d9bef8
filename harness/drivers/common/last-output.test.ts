import { mkdtempSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { LastOutput } from "./last-output.ts";

test("collapses repeated lines into one line with a count", () => {
  const output = new LastOutput(join(mkdtempSync(join(tmpdir(), "last-output-")), "stderr.log"));
  for (const line of ["a", "a", "b", "a"]) output.addStdoutLine(line);
  output.close();
  expect(output.text()).toBe(
    "Its last lines of stdout:\n    a  (2 times)\n    b\n    a\nIts stderr was empty.",
  );
});

test("keeps the cause above a long Java stack trace", () => {
  const output = new LastOutput(join(mkdtempSync(join(tmpdir(), "last-output-")), "stderr.log"));
  const frames = Array.from({ length: 50 }, (_, line) => `\tat Log.append(Log.java:${line})\n`);
  writeSync(output.stderrFd, `IOException: No space left\n${frames.join("")}Shutting down\n`);
  output.close();
  expect(output.text()).toMatch(/No space left\n.*java:0.*\n.*java:1.*\n.*\n +Shutting down$/);
});

test("keeps the panic above the stacks of many goroutines", () => {
  const output = new LastOutput(join(mkdtempSync(join(tmpdir(), "last-output-")), "stderr.log"));
  const stack = (id) => `goroutine ${id} [select]:\nmain.serve()\n\t/src/main.go:9 +0x1d\n\n`;
  const stacks = Array.from({ length: 3_000 }, (_, id) => stack(id)).join("");
  writeSync(output.stderrFd, `started\nfatal error: concurrent map writes\n\n${stacks}`);
  output.close();
  const lines = output.log().split("\n");
  expect(lines[1]).toBe("    fatal error: concurrent map writes");
  expect(lines.length).toBeLessThan(50);
});

test("starts with what a signal handler printed above a long dump", () => {
  const output = new LastOutput(join(mkdtempSync(join(tmpdir(), "last-output-")), "stderr.log"));
  writeSync(output.stderrFd, `started\nSegmentation fault\n${"  rax 0x0\n".repeat(50)}`);
  output.close();
  expect(output.log().split("\n")[1]).toBe("> Segmentation fault");
});
