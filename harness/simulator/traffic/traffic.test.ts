import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { message } from "../servers/postgres/wire.ts";
import { encode } from "../servers/redis/requests.ts";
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
    [0x81, 0x82, 1, 2, 3, 4, 0x68 ^ 1, 0x69 ^ 2, 0x89, 0],
  );
  expect(traffic).toEqual([
    ["PUT /v1/orders/*", '/v1/orders/17?a=b {"n":1}'],
    ["503", "no"],
    [null, "more of a body"],
    ["101", ""],
    ["ws", "hi; ws ping"],
  ]);
});

test("PostgreSQL messages are named after their statement, and have its values", () => {
  const traffic = read(
    message("?", 3 << 16, "user", "postgres", "").subarray(1),
    message("R", 0),
    message("P", "s1", "insert into t\n values ($1, $2)", Buffer.alloc(2)),
    message("1"),
    message("B", "", "s1", Buffer.from([0, 0, 0, 2]), 3, Buffer.from("ann"), -1, Buffer.alloc(2)),
    message("E", "SERROR", "Mduplicate key", ""),
    message("Q", "select n from t"),
    Buffer.concat([
      message("D", Buffer.from([0, 1]), 1, Buffer.from("7")),
      message("C", "SELECT 1"),
    ]),
  );
  expect(traffic).toEqual([
    ["connect", ""],
    ["OK", ""],
    ["PREPARE", "insert into t values ($1, $2)"],
    ["OK", ""],
    ["INSERT", "into t values ($1, $2) [ann, NULL]"],
    ["ERROR", "duplicate key"],
    ["SELECT", "n from t"],
    ["OK", "SELECT 1: (7)"],
  ]);
});

test("compressed WebSocket messages can refer to earlier ones", () => {
  // The two frames are the example of RFC 7692, section 7.2.3.2.
  const frames = Buffer.from("c107f248cdc9c90700c105f200110000", "hex");
  const upgrade = ["GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 101 OK\r\n\r\n"];
  expect(read(...upgrade, frames, [0x88, 2, 3, 0xe8]).slice(2)).toEqual([
    ["ws", "Hello; ws Hello"],
    ["ws close", "1000"],
  ]);
});

test("Redis commands have their arguments, scripts have names, and passwords are left out", () => {
  const script = "--[[\n  Finish a job\n]] return 1";
  const hash = createHash("sha1").update(script).digest("hex");
  const traffic = read(
    Buffer.concat([encode("auth", "hunter2"), encode("set", "k", "v")]),
    "+OK\r\n-OOM no memory\r\n",
    encode("EVAL", script, "1", "jobs", "7"),
    "*3\r\n:-1\r\n$-1\r\n%1\r\n+a\r\n$1\r\nb\r\n",
    encode("EVALSHA", hash, "3", "a", "b", "c", "8"),
    "$5\r",
  );
  expect(traffic).toEqual([
    ["AUTH", "; SET k v"],
    ["ERROR", "OK; OOM no memory"],
    ["EVAL", '"Finish a job" jobs 7'],
    ["OK", "[-1, nil, [a, b]]"],
    ["EVALSHA", '"Finish a job" a +2 keys 8'],
    ["data", "$5"],
  ]);
});

test("MQTT packets have their ids and payloads", () => {
  const connect = [0x10, 7, 0, 4, ...Buffer.from("MQTT"), 4];
  expect(read(connect, [0x34, 6, 0, 1, 0x74, 0, 9, 0x78, 0x62, 2, 0, 8])).toEqual([
    ["CONNECT", ""],
    ["PUBLISH", "id 9 QoS 2 t: x; PUBREL id 8"],
  ]);
});

test("other data is shown as text, or else by its first bytes", () => {
  expect(read("PING\r\n", [1, 2], Buffer.alloc(20, 0xff))).toEqual([
    ["data", "PING"],
    ["data", "<01 02>"],
    ["data", `<${"ff ".repeat(16)}… 20 bytes>`],
  ]);
});
