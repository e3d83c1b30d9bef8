import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, rmSync } from "node:fs";

const ROOT = new URL("../../../", import.meta.url);
const PAGES = new URL("../pages/", import.meta.url);

// Pages are compiled as modules, so they must be in a folder from which VitePress's own packages resolve.
const patterns = ["*.md", "docs/*.png", ":!**/fixtures/**"];
const files = execFileSync("git", ["ls-files", ...patterns], { cwd: ROOT, encoding: "utf8" });
rmSync(PAGES, { recursive: true, force: true });
for (const file of files.trim().split("\n")) cpSync(new URL(file, ROOT), new URL(file, PAGES));

/** The README's table of pages is the sidebar: a row in bold starts a group, and each link is a page. */
function sidebar() {
  const [, manual] = /^## Manual$(.*?)(?:^## |$(?![\s\S]))/ms.exec(
    readFileSync(new URL("README.md", ROOT), "utf8"),
  );
  const [, ...groups] = manual.split(/^\| \*\*/m);
  return groups.map((group) => ({
    text: group.split("**")[0],
    items: [...group.matchAll(/\[(.)([^\]]*)\]\(([^)]+)\)/g)].map(([, first, rest, link]) => ({
      text: first.toUpperCase() + rest,
      link: `/${link}`,
    })),
  }));
}

/** Vue would read `{{ }}` in inline code as a template. */
function withoutTemplates({ renderer: { rules } }) {
  const render = rules.code_inline;
  rules.code_inline = (...args) => render(...args).replace("<code", "<code v-pre");
}

// biome-ignore lint/style/noDefaultExport: VitePress reads the default export.
export default {
  title: "Faultline",
  description: "Fault injection and deterministic simulation",
  base: process.env.SITE_BASE ?? "/",
  srcDir: "pages",
  rewrites: { "README.md": "index.md" },
  // Pages also link to source files, which the site does not have. A test checks all links in the package.
  ignoreDeadLinks: true,
  markdown: { html: false, config: withoutTemplates },
  themeConfig: { search: { provider: "local" }, sidebar: sidebar() },
};
