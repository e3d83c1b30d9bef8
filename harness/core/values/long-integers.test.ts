import { expect, test } from "vitest";
import { exactBody, hideLongIntegers, showLongIntegers } from "./long-integers.ts";

test("tutorial: 64-bit IDs stay distinct, and stored values round-trip", () => {
  const line = '{"src":"n0","body":{"id":7541540844759843001,"in_reply_to":3}}';
  const body = exactBody(JSON.parse(line).body, line);
  expect(body).toEqual({ id: "7541540844759843001", in_reply_to: 3 });
  expect(showLongIntegers(JSON.stringify(JSON.parse(hideLongIntegers(line))))).toBe(line);
});

test.each([
  '{"value":12345,"microseconds":1703347200123456}',
  '{"text":"no: 7541540844759843001, \\" 7541540844759843001"}',
  '{"share":0.12345678901234567,"large":1.2345678901234567e+30}',
])("%s stays as it is", (json) => {
  expect(hideLongIntegers(json)).toBe(json);
  expect(showLongIntegers(json)).toBe(json);
  expect(exactBody(JSON.parse(json), `{"body":${json}}`)).toEqual(JSON.parse(json));
});
