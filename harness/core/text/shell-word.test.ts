import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import fc from "fast-check";
import { expect, test } from "vitest";
import { shellWord } from "./shell-word.ts";
import { harmless } from "./visible.ts";

const SHELLS = ["/bin/sh", "/bin/bash", "/bin/zsh"].filter(existsSync);
const unit = fc.constantFrom(..."q7 '\"\\$`!*?~=%;&|(){},[]-\n\r\t\x1b\x07\u202eé", "$(echo q)");

test.each(SHELLS)("%s reads printed words as they were given", (shell) => {
  const lists = fc.array(fc.string({ unit, maxLength: 5 }), { minLength: 30 });
  fc.assert(
    fc.property(lists, (words) => {
      const printed = harmless(`printf '%s\\0' ${words.map(shellWord).join(" ")}`);
      const output = execFileSync(shell, ["-c", printed], { encoding: "utf8" });
      expect(output.split("\0")).toEqual([...words, ""]);
    }),
    { numRuns: 8 },
  );
});
