import { copyFileSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { KIND } from "../table.ts";
import {
  build,
  corruptResults,
  instructionOffsets,
  linesWithoutRemark,
  placesOf,
  resultOf,
  tableOf,
} from "./testing/fixture-tables.ts";

const GCC = "gcc store.c -o out -ffunction-sections -Wl,--gc-sections";

test.each([
  "-gdwarf-2 -no-pie",
  "-gdwarf-3 -O1 -gz=zlib-gnu",
  "-gdwarf-4 -O2 -shared -fPIC -gz",
  "-gdwarf-5 -O2 -flto -fno-plt",
  "-g1 -gdwarf64 -O2 -Wl,--compress-debug-sections=zstd",
])("C built with %s has sites at its own instructions, and none in data", (flags) => {
  const path = build(`${GCC} ${flags}`);
  const table = tableOf(path);
  const starts = instructionOffsets(path);
  expect([...table.offsets].filter((it) => !starts.has(it))).toEqual([]);
  expect(linesWithoutRemark(table, "store.c")).toEqual([]);
  expect(placesOf(table, KIND.function).map((it) => it.function)).toContain("add");
  expect(new Set(placesOf(table, KIND.own).map((it) => it.file))).toEqual(
    new Set([join(dirname(path), "store.c")]),
  );
  expect(placesOf(table, KIND.sync).filter((it) => it.function.endsWith("data"))).toEqual([]);
  const lastDroppedLine = 13;
  expect(placesOf(table).filter((it) => it.line <= lastDroppedLine)).toEqual([]);
});

test("a tail call of an unlock gives the caller a sync site", () => {
  expect(placesOf(tableOf(build(`${GCC} -g -O2`)))).toContainEqual(
    expect.objectContaining({ function: "main", remark: "after pthread_mutex_unlock" }),
  );
});

test("corrupt tables never give a site inside an instruction", () => {
  const path = build(`${GCC} -g -O2`);
  const starts = instructionOffsets(path);
  const results = [...corruptResults(path, /\.debug_(line|info|abbrev|rnglists) /, 200)];
  const offsets = results.flatMap((it) => ("why" in it ? [] : [...it.offsets]));
  expect(offsets.length).toBeGreaterThan(0);
  expect(offsets.filter((it) => !starts.has(it))).toEqual([]);
  expect(results).toContainEqual(expect.objectContaining({ why: "unreadable" }));
});

test.each([
  [`${GCC} -O2`, "no lines"],
  [`${GCC} -O2 -g && truncate -s 5000 out`, "unreadable"],
  ["touch out", "unreadable"],
  ["mkfifo out", "unreadable"],
  ["true", "unreadable"],
])("after %s, the reason is: %s", (command, why) => {
  expect(resultOf(build(command))).toMatchObject({ why });
});

test("runtimes are foreign even with line tables, and programs with similar names are not", () => {
  const path = build(`${GCC} -g`);
  const isForeign = (name: string): boolean => {
    copyFileSync(path, join(dirname(path), name));
    return "why" in resultOf(join(dirname(path), name));
  };
  const foreign = [
    "libc.so.6",
    "libstdc++.so.6.0.30",
    "ld-linux-x86-64.so.2",
    "libtsan.so.2",
    "libclang_rt.asan-x86_64.so",
    "libjvm.so",
    "bash",
    "python3.11",
  ];
  expect([...foreign, "node", "libnet.so", "libcache.so", "shard"].filter(isForeign)).toEqual(
    foreign,
  );
  expect(resultOf(process.execPath)).toMatchObject({ why: "foreign" });
});

test("a file has one table under any path, until it changes", () => {
  const path = build(`${GCC} -g`);
  const table = tableOf(path);
  symlinkSync(dirname(path), `${path}-link`);
  expect(tableOf(`${path}-link/out`)).toBe(table);
  copyFileSync(build(`${GCC} -g -O1`), path);
  expect(tableOf(path).digest).not.toBe(table.digest);
});
