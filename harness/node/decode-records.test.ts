import { describe, expect, it } from "vitest";
import { decodeRecords } from "./decode-records.ts";
import { encodeOverwrite, encodeRecord, rebase, scanLines } from "./record-line.ts";

/** Encodes a file from these items: a number is a record, and an array is an overwrite. */
function fileOf(file: string, ...writes: readonly (number | readonly number[])[]): Buffer {
  let text = "";
  for (const write of writes) {
    const place = { file, at: text.length };
    text +=
      typeof write === "number"
        ? encodeRecord(place, String(write))
        : encodeOverwrite(place, write.map(String));
  }
  return Buffer.from(text);
}

/** Applies `change` to the line with this one-based number. */
function withLine(bytes: Buffer, line: number, change: (line: Buffer) => Buffer): Buffer {
  const lines = [...scanLines("log", bytes)].map(({ start, end }) => bytes.subarray(start, end));
  return Buffer.concat(lines.map((each, index) => (index === line - 1 ? change(each) : each)));
}

const flipped = (line: Buffer): Buffer => {
  const copy = Buffer.from(line);
  copy[9] = (copy[9] ?? 0) ^ 4;
  return copy;
};
const unwritten = (line: Buffer): Buffer => Buffer.alloc(line.length);
const gone = (): Buffer => Buffer.alloc(0);
const cut = (line: Buffer): Buffer => line.subarray(0, -4);

it("tutorial: records are decoded in order, starting from the last overwrite", () => {
  const bytes = fileOf("log", 1, 2, [3, 4], 5);
  expect(decodeRecords("log", bytes)).toEqual({
    records: [3, 4, 5],
    liveFrom: 101,
    goodBytes: bytes.length,
    tail: null,
    corruption: null,
  });
});

describe("a tail that a crash can leave is truncated", () => {
  it.each([
    ["a last line that is torn", cut, "the line is torn"],
    ["a last line that does not match", flipped, "the line does not match its checksum"],
    ["a last line whose bytes never came", unwritten, "nothing was written here"],
  ])("%s", (_, change, tail) => {
    const decoded = decodeRecords("log", withLine(fileOf("log", 1, 2, 3), 3, change));
    expect(decoded).toMatchObject({ records: [1, 2], goodBytes: 101, tail, corruption: null });
  });

  it.each([
    ["not begun", gone, null],
    ["torn in its last line", cut, "the line is torn"],
    ["flipped in its last line", flipped, "the line does not match its checksum"],
  ])("an overwrite that is not complete: %s", (_, change, tail) => {
    const whole = fileOf("log", [1], [2, 3]);
    const bytes = tail === null ? whole.subarray(0, 104) : withLine(whole, 5, change);
    expect(decodeRecords("log", bytes)).toMatchObject({ records: [1], corruption: null, tail });
  });

  it("an overwrite with whole lines missing", () => {
    const bytes = withLine(fileOf("log", [1], [2, 3]), 5, gone);
    const tail = "the last overwrite is torn";
    expect(decodeRecords("log", bytes)).toMatchObject({ records: [1], corruption: null, tail });
  });
});

describe("anything that a crash cannot leave is corruption", () => {
  it.each([
    ["a flipped bit", flipped, "the line does not match its checksum"],
    ["a hole", unwritten, "nothing was written here"],
  ])("%s before a good line", (_, change, problem) => {
    const { corruption } = decodeRecords("log", withLine(fileOf("log", 1, 2, 3), 2, change));
    expect(corruption).toEqual({ line: 2, atByte: 50, problem });
  });

  it("a line that has moved because an earlier line is missing", () => {
    const { corruption } = decodeRecords("log", withLine(fileOf("log", 1, 2), 1, gone));
    expect(corruption?.problem).toBe("the line belongs to byte 50 of 'log'");
  });

  it("a line of another file, even at the end", () => {
    const bytes = withLine(fileOf("log", 1, 2), 2, () => fileOf("vote", 8, 9).subarray(51));
    expect(decodeRecords("log", bytes)).toMatchObject({
      corruption: { line: 2, atByte: 50, problem: "the line belongs to byte 51 of 'vote'" },
    });
  });

  it.each([1, 2, 3])("line %i of an overwrite with good lines after it", (line) => {
    const bytes = fileOf("log", [1, 2, 3]);
    expect(decodeRecords("log", withLine(bytes, line, flipped)).corruption).toMatchObject({ line });
  });

  it("corruption that a later overwrite has made obsolete is ignored", () => {
    for (const change of [flipped, unwritten])
      expect(decodeRecords("log", withLine(fileOf("log", 1, 2, [3]), 1, change))).toMatchObject({
        records: [3],
        tail: null,
        corruption: null,
      });
  });
});

describe("rebase", () => {
  it("re-encodes the same records at their new offsets", () => {
    const text = rebase("log", fileOf("log", 1, 2, [3, 4], 5), 101);
    expect(text).toBe(fileOf("log", [3, 4], 5).toString());
  });

  it("rejects corrupted lines", () => {
    expect(() => rebase("log", withLine(fileOf("log", 1, 2), 2, flipped), 0)).toThrow(
      "'log' is corrupted at byte 50",
    );
  });
});
