import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execaNode } from "execa";
import { afterAll, beforeAll, expect, test } from "vitest";
import { packageRoot } from "../node/compiled-entry.ts";

const root = packageRoot();
const project = mkdtempSync(join(tmpdir(), "faultline-examples-"));
afterAll(() => rmSync(project, { recursive: true }));

const IMPORTS =
  'import { defineSystem, defineWorkload, httpClient, hunt, run, tasks } from "faultline";';
const SHOP = `${IMPORTS}
const client = httpClient({ read: (key) => ({ path: key }), write: (key) => ({ path: key }) });
const roles = { api: { command: ["api"], client }, worker: { command: ["worker"] } };
const system = defineSystem({ name: "shop", settings: { reads: "here" }, roles });`;

/** Each mistake, and a word that its error must have. */
const MISTAKES = {
  cas: 'defineSystem({ name: "a", roles, workloads: ["register"] });',
  submit:
    'defineSystem({ name: "a", command: ["a"], client, workloads: [tasks({ effects: "read" })] });',
  order:
    'defineSystem({ name: "a", roles, workloads: [defineWorkload({ name: "b", requests: { order: () => 1 } })] });',
  regster: 'defineSystem({ name: "a", roles, workloads: ["regster"] });',
  raeds:
    'defineSystem({ name: "a", settings: { reads: "here" }, env: ({ settings }) => ({ READS: settings.raeds }) });',
  rreads: 'hunt({ system, settings: { rreads: "primary" } });',
  wroker: 'run({ system, faults: [{ fault: "kill", target: "wroker" }] });',
};
const CORRECT = `${SHOP}
declare const name: string;
defineSystem({ name, roles, workloads: ["sessions", name] });
run({ system, settings: { reads: "primary" }, faults: [{ fault: "kill", target: "worker" }, { fault: "pause", target: "api1" }] });
hunt({ system, faults: [{ fault: "kill", target: name }] });
run({ system: "raft-kv", settings: { anything: 1 }, faults: [{ fault: "kill", target: "n1" }] });`;

/** The reference shows declarations, not examples. */
const pages = [
  "README.md",
  ...readdirSync(join(root, "docs"))
    .filter((it) => it.endsWith(".md") && it !== "api.md")
    .map((it) => `docs/${it}`),
];
const examples = pages.flatMap((page) =>
  [...readFileSync(join(root, page), "utf8").matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(
    ([, code], at) => [`example-${page.replaceAll(/\W/g, "-")}-${at + 1}.ts`, code],
  ),
);

/** Short examples omit their imports, and use names that stand for the reader's own code. */
const CONTEXT = `import type * as faultline from "faultline";
declare global {
  ${["defineFault", "defineSystem", "defineWorkload", "recordHistory", "run", "withCluster"].map((it) => `const ${it}: typeof faultline.${it};`).join("\n")}
  const etcd: typeof import("faultline/servers").etcd, expect: typeof import("vitest").expect;
  const system: faultline.DefinedSystem, shop: typeof system, workload: faultline.Workload, env: Record<string, string>;
  const Client: new () => faultline.ServerClient, ShopClient: typeof Client, client: typeof Client;
  const get: (...values: unknown[]) => Promise<faultline.Json>, put: typeof get, sell: typeof get;
  type CustomModel<State> = faultline.CustomModel<State>;
  type ServerNode<Role extends string> = faultline.ServerNode<Role>;
}`;

let errors = [];
beforeAll(async () => {
  mkdirSync(join(project, "node_modules"));
  symlinkSync(root, join(project, "node_modules/faultline"));
  for (const name of ["@types", "vitest", "pg", "ioredis"])
    symlinkSync(join(root, "node_modules", name), join(project, "node_modules", name));
  const compilerOptions = {
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    skipLibCheck: true,
    module: "nodenext",
    target: "es2023",
    types: ["node"],
    moduleDetection: "force",
  };
  const files = [
    ["package.json", '{ "type": "module" }'],
    ["tsconfig.json", JSON.stringify({ compilerOptions })],
    ["correct.ts", CORRECT],
    ["context.ts", CONTEXT],
    ["my-client.ts", "export const MyClient = Client;"],
    ...Object.entries(MISTAKES).map(([word, code]) => [`mistake-${word}.ts`, `${SHOP}\n${code}`]),
    ...examples,
  ];
  for (const [name, text] of files) writeFileSync(join(project, name), text);
  const tsc = join(root, "node_modules/typescript-native/bin/tsc");
  const { stdout } = await execaNode(tsc, ["--pretty", "false"], {
    cwd: project,
    nodeOptions: [],
    reject: false,
  });
  errors = stdout.split(/\n(?=\S)/);
});

test("every example in the docs compiles under --strict", () => {
  expect(examples.length).toBeGreaterThan(20);
  expect(errors.filter((it) => !it.startsWith("mistake-"))).toEqual([]);
});

test.each(Object.keys(MISTAKES))("a mistake about %s is one short compile error", (word) => {
  const own = errors
    .filter((it) => it.startsWith(`mistake-${word}.ts`))
    .map((it) => it.replace(/^\S+/, ""));
  expect(own).toEqual([expect.stringContaining(word)]);
  expect(own[0].length).toBeLessThan(700);
});
