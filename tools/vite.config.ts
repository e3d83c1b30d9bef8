import { readdirSync, readFileSync } from "node:fs";
import { defineConfig } from "vite";

const { peerDependencies } = JSON.parse(readFileSync("package.json", "utf8"));
/** At any depth. */
const PROGRAMS = /(?:^|[/-])main\.ts$/;
const MEASUREMENTS = /^[\w-]+(?<!\.test)\.ts$/;
const ONLY_HERE = /[/](?:bench|testing|fixtures)[/]/;

/**
 * Puts each program into few files: to load a thousand modules one by one takes longer than most commands do, and each node of a
 * cluster is a program.
 */
export default defineConfig({
  logLevel: "warn",
  publicDir: false,
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  // Whoever has not installed these, or does not need them, does without.
  ssr: {
    noExternal: true,
    external: [...Object.keys(peerDependencies), "dockerode", "jiti", "playwright-core"],
  },
  build: {
    ssr: true,
    outDir: "dist",
    emptyOutDir: false,
    target: "node20",
    minify: false,
    license: { fileName: "licenses.md" },
    rolldownOptions: {
      input: Object.fromEntries(entries().map((file) => [file.replace(/\.ts$/, ""), file])),
      output: {
        keepNames: true,
        entryFileNames: "[name].js",
        chunkFileNames: ({ moduleIds }) =>
          moduleIds.some((id) => ONLY_HERE.test(id))
            ? "chunks/testing/[name].js"
            : "chunks/[name].js",
      },
    },
  },
});

function entries(): readonly string[] {
  return [
    "harness/api/index.ts",
    "harness/api/jest.ts",
    "harness/api/vitest.ts",
    "harness/api/parts.ts",
    ...filesIn("harness", PROGRAMS).filter((file) => !file.startsWith("harness/porcupine-ts/")),
    ...filesIn("systems-under-test", PROGRAMS),
    ...filesIn("tools/testing", PROGRAMS),
    ...filesIn("bench", PROGRAMS),
    ...filesIn("bench", MEASUREMENTS),
  ];
}

function filesIn(folder: string, pattern: RegExp): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => pattern.test(file))
    .map((file) => `${folder}/${file}`);
}
