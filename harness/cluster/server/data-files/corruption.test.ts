import { mkdirSync, mkdtempSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { blockHashesIn, canCorruptServerFiles, corruptServerFiles } from "./corruption.ts";

/** A server's data folder: a log with preallocated space, and a file in a subfolder. */
function folder() {
  const path = mkdtempSync(join(tmpdir(), "faultline-foreign-"));
  mkdirSync(join(path, "snap"));
  writeFileSync(join(path, "log"), Buffer.concat([Buffer.from("written"), Buffer.alloc(100_000)]));
  writeFileSync(join(path, "snap", "db"), "pages");
  return path;
}
const contentOf = (path) =>
  Buffer.concat(["log", "snap/db"].map((file) => readFileSync(join(path, file))));

test("tutorial: flips one bit of a server's data, never of its preallocated space", () => {
  for (let seed = 0; seed < 20; seed++) {
    const path = folder();
    const before = contentOf(path);
    const proof = corruptServerFiles(path, { kind: "bit-flip", bound: "none", seed });
    expect(proof).toMatchObject({ holds: true, isDetected: false });
    const after = contentOf(path);
    const changed = [...before.keys()].filter((at) => before[at] !== after[at]);
    expect(changed).toHaveLength(1);
    expect(before[changed[0]]).not.toBe(0);
  }
});

test("truncates a file in the middle of its data", () => {
  const path = folder();
  const { evidence } = corruptServerFiles(path, { kind: "truncate", bound: "none", seed: 1 });
  expect(statSync(join(path, evidence.file)).size).toBe(evidence.size);
  expect(evidence.size).toBeLessThan(7);
});

test("cannot corrupt an empty folder, and does not support misdirected writes for servers", () => {
  const empty = mkdtempSync(join(tmpdir(), "faultline-foreign-"));
  const corruption = { kind: "bit-flip", bound: "none", seed: 1 };
  expect(canCorruptServerFiles(empty, corruption)).toBe(false);
  expect(canCorruptServerFiles(folder(), corruption)).toBe(true);
  expect(canCorruptServerFiles(folder(), { ...corruption, kind: "misdirected" })).toBe(false);
});

test("favors the data that clients wrote over initial files and small metadata, unless told otherwise", () => {
  const filesHit = (options) =>
    Array.from({ length: 10 }, (_, seed) => {
      const path = folder();
      writeFileSync(join(path, "catalog"), "initial".repeat(50_000));
      const initial = blockHashesIn(path);
      for (const name of ["vote", "epoch", "offset"]) writeFileSync(join(path, name), "1");
      writeFileSync(join(path, "log"), "a record".repeat(400));
      const corruption = { kind: "bit-flip", bound: "none", seed, ...options };
      return corruptServerFiles(path, corruption, initial).evidence.file;
    });
  expect(new Set(filesHit({ data: "new" }))).toEqual(new Set(["log"]));
  expect(filesHit({})).toContain("catalog");
  expect(new Set(filesHit({ data: "new", file: "snap/*" }))).toEqual(new Set(["snap/db"]));
  expect(canCorruptServerFiles(folder(), { kind: "bit-flip", file: "*.wal" })).toBe(false);
});
