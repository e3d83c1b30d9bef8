import { expect, test } from "vitest";
import { KIND } from "../table.ts";
import {
  build,
  corruptResults,
  instructionOffsets,
  linesWithoutRemark,
  placesOf,
  tableOf,
} from "./testing/fixture-tables.ts";

const MODULE = "rm store.c store.cpp && go mod init store &&";

function expectSites(command: string): void {
  const table = tableOf(build(`${MODULE} ${command} -o out`));
  expect(linesWithoutRemark(table, "store.go")).toEqual([]);
  expect(placesOf(table, KIND.own).filter((it) => it.file.endsWith("/store.go"))).toEqual(
    placesOf(table),
  );
  const functions = (kinds: number) => placesOf(table, kinds).map((it) => it.function);
  expect(functions(KIND.line)).toContain("main.(*store).neverPreempted");
  expect(new Set(functions(KIND.stallable))).toEqual(new Set(["main.(*store).add", "main.main"]));
}

test("a stripped Go program has sites, which are stallable only at safe points", () => {
  expectSites("go build -ldflags='-s -w'");
});

// Each of these compiles the runtime again.
test.for([
  "go build -trimpath -buildmode=pie",
  "go build -buildmode=pie -ldflags='-s -linkmode=external'",
  "GOARCH=arm64 go build",
])("%s gives sites too", { tags: ["nightly"] }, expectSites);

test("corrupt Go tables never give a site inside an instruction", () => {
  const path = build(`${MODULE} go build -o out`);
  const starts = instructionOffsets(path);
  const results = [tableOf(path), ...corruptResults(path, /\.gopclntab|\.go\.buildinfo/, 10)];
  const offsets = results.flatMap((it) => ("why" in it ? [] : [...it.offsets]));
  expect(offsets.filter((it) => !starts.has(it))).toEqual([]);
});
