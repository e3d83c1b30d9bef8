import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { readHistoryFrom } from "./read-history.ts";

const LOG = "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t2\n";
const utf16 = (text) => Buffer.from(text, "utf16le");

async function* pieces(bytes, size) {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

test.each([
  ["as it is", Buffer.from(LOG)],
  ["with Windows' line ends", Buffer.from(LOG.replaceAll("\n", "\r\n"))],
  ["with carriage returns alone", Buffer.from(LOG.replaceAll("\n", "\r"))],
  ["with a byte-order mark", Buffer.from(`\ufeff${LOG}`)],
  ["in UTF-16", utf16(`\ufeff${LOG}`)],
  ["in UTF-16 without a mark", utf16(LOG)],
  ["in UTF-16 with the high byte first", utf16(`\ufeff${LOG}`).swap16()],
  ["packed by gzip", gzipSync(LOG)],
  ["packed twice, in UTF-16", gzipSync(gzipSync(utf16(`\ufeff${LOG}`)))],
])("a text is the same %s", async (_, bytes) => {
  const { ops } = await readHistoryFrom(pieces(bytes, 1 << 16), "some.file");
  expect(ops.map(({ line, process, type }) => [process, type, line])).toEqual([
    [0, "invoke", undefined],
    [0, "ok", undefined],
    [1, "invoke", undefined],
    [1, "ok", undefined],
  ]);
  expect(ops[3]).toMatchObject({ f: "read", value: 2 });
});

test("invalid bytes are reported with their line", async () => {
  const latin1 = Buffer.from(`${LOG}0\t:invoke\t:write\t"é"\n`, "latin1");
  await expect(readHistoryFrom(pieces(latin1, 1 << 16), "some.file")).rejects.toThrow(
    /^some\.file: invalid UTF-8 after line \d+$/,
  );
});

test("a truncated gzip file is reported as corrupt", async () => {
  const half = gzipSync(LOG).subarray(0, 40);
  await expect(readHistoryFrom(pieces(half, 16), "some.file")).rejects.toThrow(
    "some.file is a corrupt gzip file",
  );
});
