import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { retryOnUnknown } from "../../cli/testing/retry-on-unknown.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { dockerForTests } from "./testing/docker-for-tests.ts";

const { image } = await dockerForTests();

/** The database starts slowly, the API exits if it is not there yet, and the worker exits once. */
const FILES = {
  "api.mjs": `
    import { createServer } from "node:http";
    await fetch(process.env.DB);
    createServer((_, response) => fetch(process.env.DB).then((it) => it.text()).then((text) => response.end(text), () => response.destroy())).listen(process.env.PORT);`,
  "worker.mjs": `
    import { appendFileSync, readFileSync } from "node:fs";
    const log = process.env.DATA + "/work.log";
    appendFileSync(log, "started\\n");
    appendFileSync("/tmp/other.log", "started\\n");
    if (readFileSync(log, "utf8") === "started\\n") setTimeout(() => process.exit(3), 1000);
    else await fetch(process.env.DB + "/work");
    setInterval(() => {}, 1000);`,
  "faultline.config.ts": `
    import { defineConfig, defineSystem, defineWorkload } from "faultline";
    const DB = \`let jobs = 0;
      setTimeout(() => http.createServer(({ url }, response) => response.end(String(jobs += url === "/work"))).listen(5000), 1500)\`;
    class Client {
      constructor(readonly node) {}
      async jobs() { return (await fetch(this.node.url)).json(); }
      async done() { if (await this.jobs() === 0) throw new Error("no job yet"); return this.node.name; }
    }
    const env = ({ dataFolder, port, roles: { db: [db] } }) => ({ DATA: dataFolder, PORT: \`\${port}\`, DB: \`http://\${db.host}:\${db.port}\` });
    const finalCheck = { request: "done", check: (node) => node.startsWith("api") };
    export default defineConfig({ systems: [defineSystem({
      name: "shop",
      roles: {
        api: { command: ["node", "api.mjs"], count: 2, port: 3000, dependsOn: ["db"], env, client: Client },
        worker: { command: ["node", "worker.mjs"], dependsOn: ["db"], env, restartOnExit: true, logs: ["work.log", "/tmp/other.log"] },
        db: { image: "${image}", command: ["node", "--eval", DB], commandInImage: true, port: 5000 },
      },
      workloads: [defineWorkload({ name: "jobs", requests: { jobs: () => null }, finalCheck })],
    })] });`,
};

test("roles start in order, from an image or the project's folder, and their log files are collected", async () => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "faultline-roles-")));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  const args =
    "run shop --on docker --faults partition:target=db --fault-interval 2 --time-limit 5 --rate 20 --seed 1";
  const { all, exitCode } = await retryOnUnknown(join(cwd, "results"), () =>
    execa(process.execPath, [compiledEntry("harness/cli/main.js"), ...args.split(" ")], {
      cwd,
      reject: false,
      all: true,
    }),
  );
  expect(exitCode, all).toBe(0);
  for (const file of ["work.log", "other.log"])
    expect(readFileSync(join(cwd, "results/latest/nodes/worker1", file), "utf8")).toMatch(
      /^(started\n){2,}$/,
    );
});
