import { expect, test } from "vitest";
import { textOf } from "./encoding.ts";

test.each(["", "\ufeff"])(
  "tutorial: a small file is the same text however it was saved: %j",
  (mark) => {
    const text = '{"schema":1,"name":"é"}';
    const utf16 = Buffer.from(mark + text, "utf16le");
    expect([Buffer.from(mark + text), utf16, Buffer.from(utf16).swap16()].map(textOf)).toEqual([
      text,
      text,
      text,
    ]);
  },
);
