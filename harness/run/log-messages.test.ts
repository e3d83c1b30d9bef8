import { expect, test } from "vitest";
import { logMessages } from "./log-messages.ts";

const LINE = '{"src":"n0","dest":"n1","body":{"type":"gossip"}}';

function passed(flags, stream = { writableLength: 0 }) {
  const printed = [];
  const log = logMessages(flags, stream, (line) => printed.push(line));
  const sent = log.messageObserver.onSent("n0", "n1", LINE);
  log.messageObserver.onReceived(sent, "n0", "n1", LINE);
  log.messageObserver.onLost(sent, "n0", "n1", LINE, "cut");
  log.end();
  return printed;
}

test("tutorial: messages are logged when sent, when received, or both", () => {
  expect(passed({ logNetSend: true })).toEqual([`send ${LINE}`]);
  expect(passed({ logNetRecv: true })).toEqual([`recv ${LINE}`, `lost (cut) ${LINE}`]);
  expect(passed({ logNetSend: true, logNetRecv: true })).toHaveLength(3);
  expect(logMessages({}, { writableLength: 0 }, () => {})).toBeNull();
});

test("messages are dropped and counted when stderr falls behind", () => {
  expect(passed({ logNetSend: true }, { writableLength: 1e9 })).toEqual([
    expect.stringMatching(/^1 message not shown/),
  ]);
});
