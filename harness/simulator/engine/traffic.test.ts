import { expect, test } from "vitest";
import { message } from "../servers/postgres/wire.ts";
import { TrafficReader } from "./traffic.ts";

/** Reads the segments of one connection. Every second one comes from the server. */
function read(...segments) {
  const reader = new TrafficReader();
  return segments.map((data, at) => {
    const segment = { connection: 1, isFromOpener: at % 2 === 0, data: Buffer.from(data) };
    return Object.values(reader.read(segment));
  });
}

test("HTTP messages are named after their route and their status", () => {
  const traffic = read(
    'PUT /v1/orders/17?a=b HTTP/1.1\r\nhost: n1\r\n\r\n{"n":1}',
    "HTTP/1.1 503 Busy\r\ntransfer-encoding: chunked\r\n\r\n2\r\nno\r\n0\r\n\r\n",
    "more of a body",
    "HTTP/1.1 101 Switching Protocols\r\n\r\n",
    [0x81, 0],
  );
  expect(traffic).toEqual([
    ["PUT /v1/orders/*", '/v1/orders/17?a=b {"n":1}'],
    ["503", "no"],
    [null, "more of a body"],
    ["101", ""],
    ["ws", "2 bytes"],
  ]);
});

test("PostgreSQL messages are named after their statement", () => {
  const traffic = read(
    message("?", 3 << 16, "user", "postgres", "").subarray(1),
    message("R", 0),
    message("P", "", "insert into t\n values ($1)", Buffer.alloc(2)),
    message("E", "SERROR", "Mduplicate key", ""),
  );
  expect(traffic).toEqual([
    ["connect", ""],
    ["OK", ""],
    ["INSERT", "into t values ($1)"],
    ["ERROR", "duplicate key"],
  ]);
});

test("other data is shown if it is text", () => {
  expect(read("PING\r\n", [1, 2])).toEqual([
    ["data", "PING"],
    ["data", "(binary)"],
  ]);
});
