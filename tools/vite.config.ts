import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { defineConfig } from "vite";
import { documentOptions } from "./document-options.ts";
import { fastSpread } from "./fast-spread.ts";

const { peerDependencies } = JSON.parse(readFileSync("package.json", "utf8"));
/** Entry points, at any depth. */
const PROGRAMS = /(?:^|[/-])main\.ts$/;
const BENCHMARKS = /^[\w-]+(?<!\.test)\.ts$/;
const NOT_PACKAGED = /[/](?:bench|testing|fixtures)[/]/;

/**
 * Bundles each program into a few files. Loading a thousand modules takes longer than most commands run, and every node
 * of a cluster is a program.
 */
export default defineConfig({
  logLevel: "warn",
  publicDir: false,
  plugins: [fastSpread(), documentOptions()],
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  // The built-in services import the public API by name. See harness/api/definitions.ts.
  resolve: {
    alias: [
      { find: /^faultline$/, replacement: resolve("harness/api/definitions.ts") },
      { find: /^faultline\/(\w+)$/, replacement: resolve("harness/api/$1.ts") },
    ],
  },
  // Optional and rarely needed packages stay external, and load only when they are used.
  ssr: {
    noExternal: true,
    external: [...Object.keys(peerDependencies), "dockerode", "esbuild", "jiti", "playwright-core"],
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
          moduleIds.some((id) => NOT_PACKAGED.test(id))
            ? "chunks/testing/[name].js"
            : "chunks/[name].js",
      },
    },
  },
});

function entries(): readonly string[] {
  return [
    "harness/api/index.ts",
    "harness/api/assert.ts",
    "harness/api/jest.ts",
    "harness/api/vitest.ts",
    "harness/api/parts.ts",
    "harness/api/servers.ts",
    "harness/api/porcupine.ts",
    ...filesIn("harness", PROGRAMS).filter((file) => !file.startsWith("harness/porcupine-ts/")),
    ...filesIn("systems-under-test", PROGRAMS),
    ...filesIn("tools/testing", PROGRAMS),
    ...filesIn("bench", PROGRAMS),
    ...filesIn("bench", BENCHMARKS),
  ];
}

function filesIn(folder: string, pattern: RegExp): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => pattern.test(file) && !file.includes("node_modules/"))
    .map((file) => `${folder}/${file}`);
}
