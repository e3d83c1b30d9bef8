import fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  clip,
  harmless,
  harmlessJson,
  oneLine,
  plainLines,
  showHidden,
  splitPreview,
} from "./visible.ts";

describe("showHidden", () => {
  it("replaces hidden characters with visible symbols", () => {
    expect(showHidden("a\u0000b\u001bc\u007fd")).toBe("a␀b␛c␡d");
    expect(showHidden("safe\u202eevil")).toBe("safe⟨U+202E⟩evil");
    expect(showHidden("half \ud800 pair")).toBe("half ⟨U+D800⟩ pair");
  });

  it("keeps newlines, tabs and printable characters", () => {
    expect(showHidden("a\n\tb é 漢 🙂")).toBe("a\n\tb é 漢 🙂");
  });

  it("leaves no hidden characters for any input", () => {
    fc.assert(
      fc.property(fc.string({ unit: "binary" }), (text) => {
        expect(showHidden(text).replace(/[\n\t]/g, "")).not.toMatch(
          /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u,
        );
      }),
    );
  });
});

describe("clip", () => {
  it("reports the original length", () => {
    expect(clip("x".repeat(500), 300)).toBe(`${"x".repeat(300)}… (500 characters)`);
    expect(clip("abcdef", 3)).toBe("abc…");
    expect(clip("abc", 3)).toBe("abc");
  });

  it("does not cut a surrogate pair in two", () => {
    expect(clip("ab🙂cd", 3)).toBe("ab…");
  });
});

describe("oneLine", () => {
  it("strips color codes and marks newlines", () => {
    expect(oneLine("\u001b[31mred\u001b[0m\nnext\ttab", 99)).toBe("red ⏎ next tab");
  });

  it("truncates huge text and reports its length", () => {
    const shown = oneLine("x".repeat(1_000_000), 200);
    expect(shown).toBe(`${"x".repeat(200)}… (1000000 characters)`);
  });

  it("is one line, bounded, for any text", () => {
    fc.assert(
      fc.property(
        fc.string({ unit: "binary", maxLength: 300 }),
        fc.integer({ min: 1, max: 80 }),
        (text, most) => {
          const line = oneLine(text, most);
          expect(line).not.toMatch(/[\n\r\t]/);
          expect(line.length).toBeLessThanOrEqual(most + 25);
        },
      ),
    );
  });
});

describe("plainLines", () => {
  it("truncates each line separately", () => {
    expect(plainLines("short\r\nlonger", 5)).toEqual(["short", "longe…"]);
  });
});

describe("parted", () => {
  it("splits at a line, clause or word, and does not split slightly long text", () => {
    const text = "Key 1 is stale. Key 2 is stale too; key 3 as well";
    expect(splitPreview(text, 24)).toEqual({
      head: "Key 1 is stale.",
      rest: "Key 2 is stale too; key 3 as well",
    });
    expect(splitPreview(text, 45)).toEqual({ head: text, rest: "" });
    expect(splitPreview("x".repeat(50), 20)).toEqual({
      head: "x".repeat(20),
      rest: "x".repeat(30),
    });
  });
});

describe("harmless", () => {
  const wild =
    "\x1b[31mred\x1b[2J\x1b]0;title\x07\r\n\x00\ttab\n::error::a\n  ::b\n##[error]c ##vso[d]";

  it("removes terminal escapes and CI workflow commands", () => {
    const text = harmless(wild);
    expect(text).toBe("red\n␀\ttab\n: :error::a\n  : :b\n# #[error]c # #vso[d]");
    expect(harmless(text)).toBe(text);
  });

  it("keeps colons and hashes that are not commands", () => {
    expect(harmless("a::b ## title\n#1: [x]")).toBe("a::b ## title\n#1: [x]");
  });

  it("preserves JSON values", () => {
    const json = harmlessJson(JSON.stringify({ wild, bidi: "\u202e\u009b \u{e0001}" }, null, 2));
    expect(JSON.parse(json)).toEqual({ wild, bidi: "\u202e\u009b \u{e0001}" });
    expect(harmless(json)).toBe(json);
  });
});
