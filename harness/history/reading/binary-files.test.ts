import { expect, test } from "vitest";
import { refuseBinary } from "./binary-files.ts";

const refusal = (bytes) => () => refuseBinary(Buffer.from(bytes, "latin1"), "some.file");

test.each([
  ["JEPSEN\0\0\0\x01", "Jepsen's binary format"],
  ["PK\x03\x04\x14", "a zip archive"],
  ["BZh91AY", "compressed with bzip2"],
  ["\xfd7zXZ\0", "compressed with xz"],
  ["\x28\xb5\x2f\xfd\x04", "compressed with zstd"],
  [`history.edn${"\0".repeat(246)}ustar`, "a tar archive"],
  ["S\0\0\0\0\0\0\0\x07W\0\0", "a binary log of Cobra"],
  ["\x03\0\0\0\0\0\0\0\x02", "a binary history of dbcop"],
  ["\x7fELF\x02\x01\0\0\0", "binary"],
])("%j is refused by its name", (bytes, what) => {
  expect(refusal(bytes)).toThrow(`some.file is not a text file: it is ${what}`);
});

test.each(['{"process":0}', "{\0:\0a\0", "\xff\xfe{\0", "\xef\xbb\xbf[", ""])(
  "%j may be text",
  (bytes) => {
    expect(refusal(bytes)).not.toThrow();
  },
);
