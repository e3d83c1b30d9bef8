import { renderToString } from "preact-render-to-string";
import { expect, test } from "vitest";
import { CodeSection } from "../../report/hunt/code-section.tsx";
import { gapsIn } from "./gaps.ts";
import { codePage } from "./page.ts";
import { codeLines } from "./summary.ts";
import { markedFile } from "./testing/marked-source.ts";

const coverageOf = (files) => ({ files, gaps: files.flatMap(gapsIn), withoutTable: [] });
const render = (files) => renderToString(CodeSection(codePage(coverageOf(files))));

test("source stays text, and a gap links to its line", () => {
  const files = [markedFile("<img>/<img>.c", '+if (a == "</ol><img>\x1b[2J") {\n-  b();\n }')];
  const html = render(files);
  expect(html).not.toContain("<img");
  expect(html).toMatch(/href="#(source-0-1)".*id="\1" class="ran">if.*&lt;img/);
  expect(codeLines(coverageOf(files)).join()).not.toContain("\x1b");
});

test("the page of a large program is bounded, and keeps the program's own source", () => {
  const library = markedFile("", `+${"x".repeat(250)}\n`.repeat(100), false);
  const files = Array.from({ length: 2_000 }, (_, at) => ({ ...library, name: `lib/${at}.c` }));
  const html = render([...files, markedFile("own.c", "+ownLine();")]);
  expect(html.length).toBeLessThan(4e6);
  expect(html).toContain("ownLine");
  expect(html).toContain("omits 501 files");
});

test("the terminal lists a dependency's plumbing only with a focus", () => {
  const code = coverageOf([markedFile("tokio/park.rs", "+if a {\n-  b();\n }", false)]);
  expect(codeLines(code).join()).not.toContain("park.rs");
  expect(codeLines({ ...code, focus: "tokio" }).join()).toContain("park.rs:1");
});
