import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import fc from "fast-check";
import { afterAll, beforeEach, expect, it } from "vitest";
import { folderIo } from "../../node/disk-io.ts";
import { DiskSpace } from "../../node/disk-space.ts";
import { openFileDisk } from "../../node/file-disk.ts";
import { canCorruptFiles, corruptRecordFiles } from "./file-corruption.ts";

const folder = mkdtempSync(path.join(tmpdir(), "faultline-damage-"));
beforeEach(() => {
  rmSync(folder, { recursive: true });
  const { store } = open();
  for (const record of ["0", "1", "2", "3"]) store.append("log", record);
  for (const term of ["6", "7"]) store.overwrite("vote", [term]);
});
afterAll(() => rmSync(folder, { recursive: true }));

const KINDS = ["bit-flip", "misdirected"] as const;

it.each(KINDS)("corruption with the bound found-out is always detected by the host: %s", (kind) => {
  const [log, vote] = [contentOf("log"), contentOf("vote")];
  const seed = fc.nat();
  fc.assert(
    fc.property(seed, (drawn) => {
      restore(log, vote);
      const corruption = { kind, bound: "found-out", seed: drawn } as const;
      expect(corruptRecordFiles(folder, corruption)).toMatchObject({
        holds: true,
        isDetected: true,
      });
      expect(open).toThrow(/^This node's disk is corrupted/);
    }),
  );
});

it("flips one bit and reports where", () => {
  const before = contentOf("log");
  const vote = contentOf("vote");
  const flip = { kind: "bit-flip", bound: "found-out", seed: 3 } as const;
  const { evidence } = corruptRecordFiles(folder, flip);
  const { file, offset, ...bytes } = evidence as Record<string, number> & { file: string };
  const expected = Buffer.from(file === "log" ? before : vote);
  expect(expected[offset ?? -1]).toBe(bytes.before);
  expected[offset ?? -1] = bytes.after ?? -1;
  expect(contentOf(file)).toEqual(expected);
  expect(Math.log2((bytes.before ?? 0) ^ (bytes.after ?? 0)) % 1).toBe(0);
});

it("a misdirected write overwrites another record and leaves its own position empty", () => {
  const log = contentOf("log");
  const vote = contentOf("vote");
  for (let seed = 0; ; seed++) {
    restore(log, vote);
    const { evidence } = corruptRecordFiles(folder, {
      kind: "misdirected",
      bound: "found-out",
      seed,
    });
    const { file, landedAt, landedIn, offset } = evidence as Record<string, number | string>;
    if (file !== "log" || landedIn !== "vote" || offset !== 0) continue;
    const end = log.indexOf("\n") + 1;
    const at = Number(landedAt);
    expect(contentOf("log")).toEqual(Buffer.concat([Buffer.alloc(end), log.subarray(end)]));
    expect(contentOf("vote").subarray(at, at + end)).toEqual(log.subarray(0, end));
    expect(contentOf("vote").subarray(0, at)).toEqual(vote.subarray(0, at));
    return;
  }
});

it("truncates only with the bound none, and the host does not detect it", () => {
  const [log, vote] = [contentOf("log"), contentOf("vote")];
  expect(canCorruptFiles(folder, { kind: "truncate", bound: "found-out", seed: 1 })).toBe(false);
  const logs = new Set<string>();
  for (let seed = 0; seed < 60; seed++) {
    restore(log, vote);
    const corruption = { kind: "truncate", bound: "none", seed } as const;
    expect(corruptRecordFiles(folder, corruption)).toMatchObject({
      holds: true,
      isDetected: false,
    });
    logs.add(JSON.stringify(open().recovered.get("log")));
  }
  expect(logs).toEqual(new Set(["[]", "[0]", "[0,1]", "[0,1,2]", "[0,1,2,3]"]));
});

it("wipes all files only with the bound none, and the host starts empty", () => {
  expect(canCorruptFiles(folder, { kind: "wipe", bound: "found-out", seed: 1 })).toBe(false);
  const corruption = { kind: "wipe", bound: "none", seed: 1 } as const;
  expect(corruptRecordFiles(folder, corruption)).toMatchObject({ holds: true, isDetected: false });
  expect([...open().recovered.values()].flat()).toEqual([]);
  expect(canCorruptFiles(folder, corruption)).toBe(false);
});

it("applies the same corruption for the same seed", () => {
  const [log, vote] = [contentOf("log"), contentOf("vote")];
  for (const kind of KINDS) {
    const corruption = { kind, bound: "none", seed: 3 } as const;
    restore(log, vote);
    const { evidence } = corruptRecordFiles(folder, corruption);
    const corrupted = [contentOf("log"), contentOf("vote")];
    restore(log, vote);
    expect(corruptRecordFiles(folder, corruption).evidence).toEqual(evidence);
    expect([contentOf("log"), contentOf("vote")]).toEqual(corrupted);
  }
});

it("reports failure if the disk has too little data to corrupt", () => {
  restore(contentOf("log").subarray(0, contentOf("log").indexOf("\n") + 1), Buffer.alloc(0));
  for (const kind of KINDS) {
    const corruption = { kind, bound: "found-out", seed: 1 } as const;
    for (const place of [folder, path.join(folder, "never written")]) {
      expect(canCorruptFiles(place, corruption)).toBe(false);
      expect(corruptRecordFiles(place, corruption)).toMatchObject({
        holds: false,
        isDetected: false,
      });
    }
  }
});

function open() {
  const io = folderIo({ folder, space: new DiskSpace(false), marked: false });
  return openFileDisk(io, (failure) => {
    throw failure;
  });
}

function contentOf(file: string): Buffer {
  return readFileSync(path.join(folder, `${file}.jsonl`));
}

function restore(log: Buffer, vote: Buffer): void {
  writeFileSync(path.join(folder, "log.jsonl"), log);
  writeFileSync(path.join(folder, "vote.jsonl"), vote);
}
