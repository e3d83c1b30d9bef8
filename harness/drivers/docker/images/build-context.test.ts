import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import fc from "fast-check";
import { afterAll, expect, it } from "vitest";
import { type ContextFile, hashOf, tarOf } from "./build-context.ts";

const folder = mkdtempSync(path.join(tmpdir(), "faultline-tar-"));
afterAll(() => rmSync(folder, { recursive: true }));
const hasTar = spawnSync("tar", ["--version"]).status === 0;

it.skipIf(!hasTar)("tutorial: tar extracts the original files", async () => {
  const files = [
    file("Dockerfile", "FROM scratch\n"),
    file("empty", ""),
    file("exactly/one/block", "x".repeat(512)),
    file(`${"deep/".repeat(25)}${"n".repeat(90)}.js`, "ü"),
    file("n".repeat(101), "needs an extended header"),
  ];
  const { status, stderr } = spawnSync("tar", ["-x", "-C", folder], { input: await tarOf(files) });
  expect(stderr.toString()).toBe("");
  expect(status).toBe(0);
  for (const { path: name, content } of files)
    expect(readFileSync(path.join(folder, name))).toEqual(content);
});

it("the same files give the same archive and hash in any order", async () => {
  await fc.assert(
    fc.asyncProperty(someFiles(), async (files) => {
      const turned = files.toReversed();
      expect((await tarOf(turned)).equals(await tarOf(files))).toBe(true);
      expect(hashOf(turned, "base")).toBe(hashOf(files, "base"));
      expect(hashOf(files)).toMatch(/^[0-9a-f]{12}$/);
    }),
    { numRuns: 30 },
  );
});

it("different files give different hashes", async () => {
  await fc.assert(
    fc.asyncProperty(someFiles(), someFiles(), async (one, other) => {
      fc.pre(!(await tarOf(one)).equals(await tarOf(other)));
      expect(hashOf(one)).not.toBe(hashOf(other));
    }),
    { numRuns: 30 },
  );
  expect(hashOf([file("a", "bc")])).not.toBe(hashOf([file("ab", "c")]));
  expect(hashOf([], "a", "b")).not.toBe(hashOf([], "ab"));
});

function someFiles(): fc.Arbitrary<readonly ContextFile[]> {
  const one = fc.record({
    path: fc.stringMatching(/^[a-c]{1,3}$/),
    content: fc.uint8Array({ maxLength: 3 }).map((bytes) => Buffer.from(bytes)),
  });
  return fc.uniqueArray(one, { selector: ({ path: name }) => name, maxLength: 4 });
}

function file(name: string, text: string): ContextFile {
  return { path: name, content: Buffer.from(text) };
}
