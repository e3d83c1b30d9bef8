import { expect, test } from "vitest";
import { realAndSimulated, runPrograms } from "../testing/run-programs.ts";

const PROGRAMS = {
  "static, computed and CommonJS imports share one instance": {
    "main.mjs": `
      import { createRequire } from "node:module";
      import { state } from "./state.mjs";
      import { load } from "./legacy.cjs";
      const name = ["./state", "mjs"].join(".");
      const ways = [await import(name), await load(name), await import(new URL(name, import.meta.url))];
      ways.push(createRequire(import.meta.url)(name), await import(name + "?again"));
      console.log(ways.map((it) => it.state === state));`,
    "state.mjs": 'console.log("evaluated"); export const state = {};',
    "legacy.cjs": 'exports.load = new Function("name", "return import(name)");',
  },
  "bindings are live, and inner declarations shadow them": {
    "main.mjs": `
      import Box, { count, add, "a-b" as dashed } from "./counter.mjs"
      import * as all from "./counter.mjs"
      add()
      count > 0 && console.log(count, { count }, all.count, dashed, Box.name, new Box().size, new all.default().size)
      const shadows = [(count) => count, ({ count = 5 }) => count, () => { { var count = 6; } return count; },
        () => { try { throw 7; } catch (count) { return count; } }, () => { for (const count of [8]) return count; },
        function count() { return typeof count; }, () => { switch (count) { case 1: let count = 9; return count; } },
        () => { count: for (;;) break count; return { count: 10, [count]: 11 }; }, (_, given = count) => given,
        () => new (class { count = count; add() { return this.count; } })().add()];
      for (const shadow of shadows) console.log(shadow(4));
      console.log(Object.keys(all), typeof require, typeof __dirname, this, add\`\`);`,
    "counter.mjs": `
      export let count = 0, [second] = [2];
      export function add() { count++; return this; }
      export { second as "a-b" };
      export default class { size = 3 }`,
  },
  "cycles, re-exports and top-level await keep their order": {
    "main.mjs": `
      import "./slow.mjs";
      import * as index from "./index.mjs";
      import { hoisted } from "./a.mjs";
      console.log(Object.keys(index), index.space.b, index.renamed, index.named, hoisted());
      for (const _ of "12") console.log(await import("./throws.mjs").catch(String));
      console.log(await import("./missing-name.mjs").catch((error) => error.name));`,
    "slow.mjs":
      'console.log("slow starts"); await new Promise(setImmediate); console.log("slow ends");',
    "index.mjs": `
      export { b as renamed };
      import { b } from "./b.mjs";
      export * from "./b.mjs"; export * from "./index.mjs"; export * from "./legacy.cjs";
      export * as space from "./b.mjs";`,
    "a.mjs": `
      import { b } from "./b.mjs";
      try { b; } catch (error) { console.log("a", error.name); }
      export function hoisted() { return b; }
      export default async function () {}`,
    "b.mjs":
      'import run, { hoisted } from "./a.mjs"; export const b = 1; console.log("b", hoisted(), typeof run); export default (b + 1);',
    "legacy.cjs": 'exports.named = 3; console.log("legacy");',
    "throws.mjs": 'console.log("throws"); throw new Error("once");',
    "missing-name.mjs": 'import { absent } from "./b.mjs";',
  },
  "packages resolve by their conditions": {
    "main.mjs": `
      import { createRequire } from "node:module";
      import dual from "dual"; import part from "dual/parts/one"; import own from "#own"; import old from "old";
      const require = createRequire(import.meta.url);
      console.log(dual, require("dual"), part, own, old, import.meta.resolve("dual").split("/").at(-1));
      console.log(await import("dual/import.mjs").catch((error) => error.code));`,
    "package.json": '{ "imports": { "#own": { "node": "dual" } } }',
    "node_modules/dual/package.json":
      '{ "exports": { ".": { "import": "./import.mjs", "default": "./require.js" }, "./parts/*": "./*.js" } }',
    "node_modules/dual/import.mjs": 'export default "import";',
    "node_modules/dual/require.js": 'module.exports = "require";',
    "node_modules/dual/one.js": 'export default "detected";',
    "node_modules/old/package.json": '{ "main": "lib" }',
    "node_modules/old/lib/index.js": 'exports.__esModule = true; exports.default = "old";',
  },
  "the hooks of Module see every require": {
    "main.cjs": `
      const Module = require("module");
      const spy = (owner, name, change = (...args) => args) => {
        const original = owner[name];
        owner[name] = function (...args) { console.log(name); return original.apply(this, change(...args)); };
      };
      spy(Module.prototype, "require");
      spy(Module, "_load");
      spy(Module, "_resolveFilename", (request, ...rest) => [request.replace("@", "./"), ...rest]);
      spy(require.extensions, ".js");
      spy(Module.prototype, "_compile", (source, file) => [source.replace("before", "after"), file]);
      console.log(require("@child"), module instanceof Module, module.children.length, module.paths[0] === __dirname + "/node_modules");`,
    "child.js": 'module.exports = ["before", module.parent === require.main, module.loaded];',
  },
};

test.each(Object.entries(PROGRAMS))("as in Node.js, %s", async (_, files) => {
  const { real, simulated } = await realAndSimulated(files);
  expect(simulated).toEqual(real);
});

test("loads a module that the node has written", async () => {
  const { lines } = await runPrograms(`
    import { writeFileSync } from "node:fs";
    writeFileSync(process.env.HOME + "/generated.mjs", "export default 7;");
    console.log((await import(process.env.HOME + "/generated.mjs")).default);`);
  expect(lines).toEqual(["7"]);
});

test("TypeScript follows the paths and the class fields of its tsconfig.json", async () => {
  const { lines } = await runPrograms({
    files: {
      "src/main.ts": `
        import { name } from "@/lib";
        console.log(name, Object.keys(new (class { field?: number })()), require.main === module, typeof __dirname);`,
      "src/lib/index.ts": 'export const name: string = "lib";',
      "tsconfig.json":
        '{ "extends": "./base.json", /* comment */ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
      "base.json":
        '{ "compilerOptions": { "module": "commonjs", "useDefineForClassFields": false } }',
    },
  });
  expect(lines).toEqual(["lib [] true string"]);
});
