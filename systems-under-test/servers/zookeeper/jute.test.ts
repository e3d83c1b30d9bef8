import { expect, test } from "vitest";
import { JuteReader, JuteWriter } from "./jute.ts";

test("values round-trip, and a packet starts with its length", () => {
  const packet = new JuteWriter()
    .int(-101)
    .long(2n ** 40n)
    .text("/ü")
    .bool(true)
    .packet();
  expect(packet.readInt32BE()).toBe(packet.length - 4);
  const reader = new JuteReader(packet.subarray(4));
  expect([reader.int(), reader.long(), reader.text()]).toEqual([-101, 2n ** 40n, "/ü"]);
});

test("a null string has a negative length and reads as empty", () => {
  const reader = new JuteReader(new JuteWriter().int(-1).int(7).packet().subarray(4));
  expect([reader.text(), reader.int()]).toEqual(["", 7]);
});
