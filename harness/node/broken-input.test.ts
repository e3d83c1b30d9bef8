import fc from "fast-check";
import { expect, test } from "vitest";
import { BROKEN_INPUTS, brokenTexts } from "../../tools/testing/broken-texts.ts";
import { UsageError } from "../core/errors.ts";
import { decodeRecords } from "./decode-records.ts";
import { parseNodeSettings } from "./node-settings.ts";
import { parseMessage } from "./parse-message.ts";
import { encodeOverwrite, encodeRecord } from "./record-line.ts";

test("a mutated message parses as a message, or as garbage with a reason", () => {
  const samples = [
    '{"src":"c1","dest":"n1","body":{"type":"write","msg_id":1,"key":"k","value":[1,null,"é"]}}',
    '{"id":3,"src":"n1","dest":"n2","body":{"type":"error","code":11,"text":"later","in_reply_to":1}}',
  ];
  const kinds = { message: 0, garbage: 0 };
  fc.assert(
    fc.property(brokenTexts(samples), (line) => {
      const parsed = parseMessage(line);
      kinds[parsed.kind]++;
      if (parsed.kind === "garbage")
        expect(parsed.problem).toMatch(/^not (JSON$|a message: .)|^two messages /);
      else expect(parsed.message).toMatchObject({ src: expect.any(String), body: {} });
    }),
    { numRuns: BROKEN_INPUTS, examples: samples.map((sample) => [sample]) },
  );
  expect(kinds.message).toBeGreaterThan(0);
  expect(kinds.garbage).toBeGreaterThan(BROKEN_INPUTS / 4);
});

test("a corrupted record file decodes to an earlier state, or reports the corruption", () => {
  let journal = "";
  for (const value of [{ term: 1 }, ["é", 2], 3])
    journal += encodeRecord({ file: "log", at: Buffer.byteLength(journal) }, JSON.stringify(value));
  journal += encodeOverwrite({ file: "log", at: Buffer.byteLength(journal) }, ["4", "5"]);
  journal += encodeRecord({ file: "log", at: Buffer.byteLength(journal) }, "6");
  const read = (text) => decodeRecords("log", Buffer.from(text));
  const held = journal
    .split("\n")
    .map((_, count, lines) => read(`${lines.slice(0, count).join("\n")}\n`).records);
  let corrupted = 0;
  fc.assert(
    fc.property(brokenTexts([journal]), (text) => {
      const { corruption, records } = read(text);
      if (corruption === null) expect(held).toContainEqual(records);
      else corrupted++;
    }),
    { numRuns: BROKEN_INPUTS },
  );
  expect(corrupted).toBeGreaterThan(BROKEN_INPUTS / 10);
});

test("mutated node settings are parsed, or rejected with the variable's name", () => {
  const samples = [
    '{"bugs":["stale-read"],"settings":{"a":"1"},"dataFolder":"/some/folder","seed":1}',
    '{"clock":{"offsetMs":5,"driftPpm":0},"tcp":{"peerPort":1,"clientPort":2,"hosts":{"n1":"h"}}}',
  ];
  let refused = 0;
  fc.assert(
    fc.property(brokenTexts(samples), (text) => {
      try {
        expect(parseNodeSettings(text).seed).toBeGreaterThanOrEqual(0);
      } catch (thrown) {
        if (!(thrown instanceof UsageError)) throw thrown;
        expect(thrown.message).toMatch(/^FAULTLINE_NODE is /);
        refused++;
      }
    }),
    { numRuns: BROKEN_INPUTS },
  );
  expect(refused).toBeGreaterThan(BROKEN_INPUTS / 10);
});
