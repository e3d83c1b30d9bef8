import { expect, test } from "vitest";
import { messageIn } from "./log-record.ts";

test.each([
  ["2026-01-02 03:04:05.678 UTC [7] LOG:  redo done", "redo done"],
  ["2026-01-02 03:04:05.678 UTC [7] PANIC:  could not write", "PANIC could not write"],
  ["[Peer[id=3]] WARN org.example.Learner - too old - closing", "WARN too old - closing"],
  ["2026-01-02 03:04:05,678 [myid:1] - ERROR [main:o.a.Server@91] - no quorum", "ERROR no quorum"],
  ["03:04:05.678 [main] INFO  c.e.raft.Log - opened", "opened"],
  ["2026-01-02 03:04:05 WARN  LogAppender:212 - n2 is slow", "WARN n2 is slow"],
  ["[2026-01-02 03:04:05,678] ERROR [Broker id=1] fenced", "ERROR fenced"],
  ["2026-01-02T03:04:05.678Z  WARN raft::core::leader: term 4 is old", "WARN term 4 is old"],
  [
    "\u001b[2m2026-01-02T03:04:05Z\u001b[0m \u001b[31mERROR\u001b[0m kv: loop ended",
    "ERROR kv: loop ended",
  ],
  ["[2026-01-02T03:04:05Z ERROR kv::net] reply: too late", "ERROR reply: too late"],
  ["2026/01/02 03:04:05 store.go:12: no snapshot", "no snapshot"],
  ["2026-01-02T03:04:05.678+0100 [WARN]  raft: heartbeat failed", "WARN raft: heartbeat failed"],
  ["2026-01-02 03:04:05.162886 W | etcdserver: overloaded", "WARN etcdserver: overloaded"],
  ['2026-01-02T03:04:05.678Z\terror\twal/log.go:9\tsync failed\t{"n": 4}', "ERROR sync failed n=4"],
  ["E0102 03:04:05.678901   17 log.cc:40] bad checksum", "ERROR bad checksum"],
  ["7:M 02 Jan 2026 03:04:05.678 # Failover won", "Failover won"],
  ["ERROR:store.wal:torn record", "ERROR torn record"],
  ["2026-01-02 03:04:05,678 - store.wal - ERROR - torn record", "ERROR torn record"],
  ['{"level":"info","ts":"2026","msg":"saved","index":4,"path":"/da', "saved index=4 path=/da"],
  [
    String.raw`{"level":"warn","caller":"a/b.go:1","msg":"slow","req":"key:\"a\"","error":"no\nleader"}`,
    'WARN slow: no leader req=key:"a"',
  ],
  [
    String.raw`{"timestamp":"t","level":"ERROR","fields":{"message":"got {\"term\":4}"},"target":"kv"}`,
    "ERROR got {term:4}",
  ],
  ['{"level":50,"time":1,"pid":2,"msg":"down"}', "ERROR down"],
  [
    'time=2026-01-02T03:04:05Z level=ERROR msg="apply failed" err=EOF id=3',
    "ERROR apply failed: EOF id=3",
  ],
  ["03:04:05 ERROR java.io.IOException: closed", "ERROR java.io.IOException: closed"],
])("the message of %s", (line, message) => expect(messageIn(line)).toBe(message));

test.each(["panic: a: b", "Error: no file", "store: 3 keys", "count=4", "FATAL", '{"a":1}'])(
  "a line without a header stays as it is: %s",
  (line) => expect(messageIn(line).replaceAll('"', "")).toBe(line.replaceAll('"', "")),
);
