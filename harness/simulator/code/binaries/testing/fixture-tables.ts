import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { random } from "../../../../core/random.ts";
import { type CodeTable, type NoSites, type Place, placeOf } from "../../table.ts";
import { tableOfBinary } from "../binaries.ts";

const FIXTURES = join(import.meta.dirname, "../fixtures");

/** Runs a shell command in a copy of the fixtures, and returns the path of the file `out` there. */
export function build(command: string): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "sites-")));
  cpSync(FIXTURES, folder, { recursive: true });
  execFileSync("sh", ["-c", command], { cwd: folder, stdio: "pipe" });
  return join(folder, "out");
}

/** Uses an empty cache, because an old entry would hide a change of the readers. */
export function resultOf(path: string): CodeTable | NoSites {
  const home = process.env.HOME;
  process.env.HOME = mkdtempSync(join(tmpdir(), "home-"));
  const result = tableOfBinary(path);
  process.env.HOME = home;
  return result;
}

export function tableOf(path: string): CodeTable {
  const result = resultOf(path);
  if ("why" in result) throw new Error(result.message);
  return result;
}

export function placesOf(table: CodeTable, kinds = 0): Place[] {
  return [...table.kinds].flatMap((it, site) =>
    (it & kinds) === kinds ? [placeOf(table, site)] : [],
  );
}

/** The lines of a fixture that lack the sync site that their comment names. */
export function linesWithoutRemark(table: CodeTable, fixture: string): string[] {
  const places = placesOf(table);
  return readFileSync(join(FIXTURES, fixture), "utf8")
    .split("\n")
    .filter((text, index) => {
      const remark = /\S +\/\/ (.*)/.exec(text)?.[1];
      return remark && !places.some((it) => it.line === index + 1 && it.remark.endsWith(remark));
    });
}

/** The offsets in the file at which objdump finds an instruction. */
export function instructionOffsets(path: string): Set<number> {
  const text = execFileSync("objdump", ["-d", "-F", "--no-show-raw-insn", path], {
    encoding: "latin1",
    maxBuffer: 2 ** 28,
  });
  const [, address, offset] = /^(\w+) <.*\(File Offset: (\w+)\):$/m.exec(text) ?? [];
  const bias = Number(`0x${address}`) - Number(offset);
  return new Set([...text.matchAll(/^ *(\w+):\t/gm)].map((it) => Number(`0x${it[1]}`) - bias));
}

/** Reads copies of a file that have random bytes in the sections that match. */
export function* corruptResults(
  path: string,
  sections: RegExp,
  count: number,
): Generator<CodeTable | NoSites> {
  const rng = random(1, "corruption");
  const headers = execFileSync("objdump", ["-h", path], { encoding: "latin1" })
    .split("\n")
    .filter((it) => sections.test(it));
  for (let index = 0; index < count; index++) {
    const [, , size = 0, , , offset = 0] = String(headers[index % headers.length])
      .trim()
      .split(/ +/)
      .map((it) => Number(`0x${it}`));
    const data = readFileSync(path);
    for (let left = 1 + size / 2_000; left > 0; left--)
      data[offset + rng.below(size)] = rng.below(256);
    writeFileSync(`${path}${index}`, data);
    yield resultOf(`${path}${index}`);
  }
}
