import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { embeddedIn } from "./testing/report-data.ts";

/** A service that loses its third order, and logs a secret in each form. Every secret has the word `hush`. */
const PROJECT = {
  "faultline.config.ts": `export { default } from "./test/shop.config.ts";`,
  "test/shop.config.ts": `
import { defineConfig, defineSystem } from "faultline";
import { orders } from "./orders.js";
class Client {
  constructor(readonly node) {}
  call = async (path) => (await fetch(this.node.url + path, { headers: { "x-user": "postgres" } })).json();
  order({ idempotency_key }) { return this.call("/" + idempotency_key); }
  list() { return this.call("/"); }
}
const env = ({ port }) => ({ PORT: String(port), POSTGRES_PASSWORD: "postgres", API_TOKEN: "hush-env-1" });
const settings = { fsync: "always", auth: { default: "scram-256", values: ["scram-256", "md5"] } };
const command = ["node", "server.mjs"];
export default defineConfig({
  systems: [defineSystem({ name: "postgres-app", count: 1, command, env, settings, client: Client, workloads: [orders] })],
});`,
  "test/orders.ts": `
import { defineWorkload } from "faultline";
function* check({ keys }, { operations }) {
  for (const { invoke, completion } of operations)
    if (invoke.f === "order" && completion?.type === "ok" && !keys.includes(completion.value.idempotency_key))
      yield "Lost " + invoke.value.idempotency_key;
}
const order = (_, count) => ({ idempotency_key: "order-" + count });
export const orders = defineWorkload({ name: "orders", requests: { order }, finalCheck: { request: "list", check } });`,
  "test/server.mjs": `
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
const keys = [];
console.error(process.env.LOGGED ? readFileSync(process.env.LOGGED, "utf8") : "", process.env.API_TOKEN);
createServer(({ headers, url }, response) => {
  const key = url.slice(1);
  if (headers["x-user"] !== process.env.POSTGRES_PASSWORD) return response.destroy();
  if (key && key !== "order-2") keys.push(key);
  response.end(JSON.stringify(key ? { idempotency_key: key, signedWith: process.env.API_TOKEN } : { keys }));
}).listen(process.env.PORT);`,
  "logged.txt": [
    "Authorization: Token hush1",
    "sent bearer hush2",
    "Cookie: a=hush3; b=hush4",
    "{ password: \u001b[32m'hush5'\u001b[39m }",
    "ALTER ROLE app PASSWORD 'hush6'",
    "root:hush7@tcp(db:3306)/app",
    "https://hush8@example.com",
    "Server=db;Pwd=hush9;",
    "requirepass hush10",
    "mysql -uroot -phush11",
    `found by the scanner alone: shpat_hush${"a1".repeat(14)}`,
  ].join("\n"),
};

test("every command in a bundle's README works in an empty folder, and no secret is left", async () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), "faultline-bundle-")));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [project, unpacked] = [join(root, "project"), join(root, "bug")];
  for (const [file, text] of Object.entries(PROJECT)) {
    mkdirSync(dirname(join(project, file)), { recursive: true });
    writeFileSync(join(project, file), text);
  }
  const faultline = `"${process.execPath}" "${compiledEntry("harness/cli/main.js")}"`;
  const shell = (cwd, command, env = {}) =>
    execa("sh", ["-c", command.replace("npx faultline", faultline)], {
      all: true,
      cwd,
      env,
      reject: false,
      stdin: "ignore",
    });
  const options = "--config test/shop.config.ts --faults none --rate 20 --time-limit 2";
  const run = await shell(project, `npx faultline run postgres-app ${options}`, {
    LOGGED: join(project, "logged.txt"),
  });
  expect(run.all).toContain("Lost order-2");
  expect(readFileSync(join(project, "results/latest/nodes/n1/stderr.log"), "utf8")).toContain(
    "hush11",
  );

  const bundle = "npx faultline bundle results/latest --json --out ../bug.tar.gz";
  expect(JSON.parse((await shell(project, bundle)).stdout).omitted).toEqual(["test/server.mjs"]);
  // Earlier releases did not write this file.
  rmSync(join(project, "results/latest/system.json"));
  const { stderr, stdout } = await shell(project, `${bundle} --include test/server.mjs`);
  const { files, kept, omitted, redacted } = JSON.parse(stdout);
  expect([omitted, kept]).toEqual([[], ["POSTGRES_PASSWORD", "auth"]]);
  expect(redacted).toEqual(expect.arrayContaining(["API_TOKEN", "SQL password"]));
  expect(stderr).toContain("Read the logs");
  await execa("tar", ["-xzf", "bug.tar.gz"], { cwd: root });
  rmSync(project, { recursive: true });

  const read = (file) => readFileSync(join(unpacked, file), "utf8");
  for (const text of [stdout, stderr, ...files.map(read), ...embeddedIn(read("report.html"))])
    expect(/.{0,40}hush.{0,10}/.exec(text)?.[0]).toBeUndefined();
  expect(read("README.md")).toContain("`fsync=always`, `auth=scram-256`");
  const commands = [...read("README.md").matchAll(/^ {4}(\S.*)/gm)].map(([, it]) => it);
  expect(commands.map((it) => it.split(" ")[2])).toEqual(["check", "replay", "run"]);
  for (const command of commands) {
    const { all, exitCode } = await shell(unpacked, command);
    expect([exitCode, /reason +(.*)/.exec(all)?.[1]], all).toEqual([1, "Lost order-2"]);
  }
}, 300_000);
