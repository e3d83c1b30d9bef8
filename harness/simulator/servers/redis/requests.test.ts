import fc from "fast-check";
import { expect, test } from "vitest";
import { encode, RequestReader } from "./requests.ts";

test("requests are found wherever the chunks end", () => {
  const word = fc.stringMatching(/^[A-Z0-9*$\r\n ]{0,20}$/);
  const commands = fc.array(fc.array(word, { minLength: 1 }));
  const sizes = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1 });
  fc.assert(
    fc.property(commands, sizes, (sent, chunkSizes) => {
      const bytes = Buffer.concat(sent.map((words) => encode(...words)));
      const reader = new RequestReader();
      const found = [];
      for (let at = 0, count = 0; at < bytes.length; count++) {
        const end = at + chunkSizes[count % chunkSizes.length];
        found.push(...reader.read(bytes.subarray(at, end)));
        at = end;
      }
      expect(found.map(({ words }) => words)).toEqual(sent);
      expect(Buffer.concat(found.map((it) => it.bytes)).equals(bytes)).toBe(true);
    }),
  );
});
