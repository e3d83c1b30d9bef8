// Builds the types, the programs and the report's browser app, unless the last build is newer than every source file.
// Skipping also matters for safety: npm builds before it tests or packs, and a node starting then could load half a file.
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import { join } from "node:path";

const STAMP = "dist/.built";
const FOLDERS = ["harness", "workloads", "systems-under-test", "bench", "tools"];
const NOT_SOURCE = /^(node_modules|dist)$|\.test\.|\.md$/;

const builtMs = fs.statSync(STAMP, { throwIfNoEntry: false })?.mtimeMs ?? 0;
if (["package.json", "package-lock.json", "tsconfig.json", ...FOLDERS].some(isNewer))
  await buildAll();

function isNewer(path) {
  const stats = fs.statSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return stats !== undefined && stats.mtimeMs > builtMs;
  return fs.readdirSync(path).some((name) => !NOT_SOURCE.test(name) && isNewer(join(path, name)));
}

async function buildAll() {
  fs.mkdirSync("dist", { recursive: true });
  fs.rmSync(STAMP, { force: true });
  // The stamp predates the build, so a file saved during the build counts as newer.
  fs.writeFileSync(`${STAMP}.started`, "");
  const projects = [
    "harness/porcupine-ts",
    "harness/porcupine-ts/commonjs",
    "tools/tsconfig.types.json",
  ];
  const tsc = "node_modules/typescript-native/bin/tsc";
  execFileSync(process.execPath, [tsc, "-b", ...projects], { stdio: "inherit" });
  const { build } = await import("vite");
  await build({ configFile: "tools/vite.config.ts" });
  await build({ configFile: "harness/report/app/vite.config.ts" });
  await writeEntries();
  fs.chmodSync("dist/harness/cli/main.js", 0o755);
  fs.renameSync(`${STAMP}.started`, STAMP);
}

/** Bundles the declarations of the package's exports, and makes the exports available to `require`. */
async function writeEntries() {
  const [{ build }, { dts }] = await Promise.all([
    import("rolldown"),
    import("rolldown-plugin-dts"),
  ]);
  const { exports, peerDependencies } = JSON.parse(fs.readFileSync("package.json", "utf8"));
  const names = Object.values(exports).flatMap(
    (it) => /(\w+)\.js$/.exec(it.import?.default)?.[1] ?? [],
  );
  fs.rmSync("dist/types", { recursive: true, force: true });
  await build({
    input: Object.fromEntries(names.map((name) => [name, `dist/harness/api/${name}.d.ts`])),
    external: [/^node:/, ...Object.keys(peerDependencies)],
    checks: { pluginTimings: false },
    plugins: [dts({ dtsInput: true, tsconfig: false })],
    output: {
      dir: "dist/types",
      entryFileNames: "[name].d.ts",
      chunkFileNames: "shared-[name].d.ts",
    },
  });
  const files = fs.readdirSync("dist/types");
  fs.mkdirSync("dist/types/commonjs");
  for (const file of files) {
    const text = fs.readFileSync(`dist/types/${file}`, "utf8");
    // Bundling drops the comments with which zod silences errors in its own declarations.
    const quiet = text.includes("interface $ZodObject<") ? `// @ts-nocheck\n${text}` : text;
    for (const folder of ["types", "types/commonjs"])
      fs.writeFileSync(`dist/${folder}/${file}`, quiet);
  }
  fs.writeFileSync("dist/types/commonjs/package.json", '{ "type": "commonjs" }\n');
  // Every supported version of Node.js can require an ES module.
  for (const name of names)
    fs.writeFileSync(`dist/harness/api/${name}.cjs`, `module.exports = require("./${name}.js");\n`);
}
