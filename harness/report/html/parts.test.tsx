import { render } from "preact-render-to-string";
import { expect, test } from "vitest";
import { LongText } from "./parts.tsx";

test("text that is only slightly too long is not collapsed", () => {
  const text = "word ".repeat(45).trim();
  expect(render(<LongText text={text} chars={200} />)).toBe(text);
});
