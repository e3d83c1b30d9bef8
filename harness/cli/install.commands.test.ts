import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  writeFileSync,
} from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { files, install, vitest } from "../api/testing/page.ts";
import { reservePorts } from "../cluster/server/reserve-ports.ts";
import { packageRoot } from "../node/compiled-entry.ts";
import { installPacked, npmInstall } from "./testing/install-packed.ts";

const ROOT = packageRoot();
const TSC = join(ROOT, "node_modules/typescript-native/bin/tsc");
const OWN_CLIENTS = { ioredis: "5.4.1", mongodb: "6.3.0", pg: "8.11.3" };
const CONFIG = `import { defineConfig } from "faultline";

export default defineConfig({
  suites: {
    small: {
      budget: 60,
      axes: { system: ["raft-kv"], workload: ["register"], nemesis: ["kill"], driver: ["sim"] },
    },
  },
});
`;
const SERVERS = `import { defineConfig, defineSystem } from "faultline";
import { mariadb, postgresql } from "faultline/servers";

defineSystem({ name: "shop", roles: { db: postgresql.role({ isolation: "serializable" }) } });
export default defineConfig({ systems: { slow: mariadb.with({ name: "slow", callTimeout: 5 }) } });
`;
const WRONG = `import { defineConfig } from "faultline";
// @ts-expect-error: a budget is a number of seconds.
defineConfig({ suites: { small: { budget: "long", axes: {} } } });
`;

describe("installed from npm pack into a user's project", () => {
  const project = realpathSync(mkdtempSync(join(tmpdir(), "faultline-install-")));
  const run = (command: string, ...args: readonly string[]) =>
    execa(command, args, { cwd: project, reject: false, stdin: "ignore", all: true });
  const faultline = (...args: readonly string[]) => run("node_modules/.bin/faultline", ...args);

  beforeAll(() => installPacked(project, [], OWN_CLIENTS));
  afterAll(() => rm(project, { recursive: true }), 300_000);

  test("the package has few files, and no test files", async () => {
    const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
    expect((await faultline("--version")).stdout).toBe(version);
    const files = readdirSync(join(project, "node_modules/faultline"), { recursive: true });
    expect(
      files.filter((it) => /\.test\.|\.map$|\b(testing|fixtures)\b|\bbench\b.*\.[jt]s$/.test(it)),
    ).toEqual([]);
    expect(files.length).toBeLessThanOrEqual(1_000);
  });

  test("the project keeps its own versions of the client libraries", () => {
    for (const [name, version] of Object.entries(OWN_CLIENTS)) {
      const manifest = readFileSync(join(project, "node_modules", name, "package.json"), "utf8");
      expect(JSON.parse(manifest).version).toBe(version);
    }
  });

  test("relative links in the installed Markdown files resolve", () => {
    const installed = join(project, "node_modules/faultline");
    const pages = readdirSync(installed, { recursive: true }).filter(
      (file) => file.endsWith(".md") && !/^(node_modules|dist)\//.test(file),
    );
    const links = pages.flatMap((page) =>
      [...readFileSync(join(installed, page), "utf8").matchAll(/\]\(([\w./-]+)[)#]/g)].map(
        ([, link]) => join(page, "..", link),
      ),
    );
    expect(links.length).toBeGreaterThan(50);
    expect(links.filter((link) => !existsSync(join(installed, link)))).toEqual([]);
  });

  test("run, check and hunt", async () => {
    const ran = await faultline(
      "run",
      "raft-kv",
      ..."--nemesis none --time-limit 2 --node-count 1 --rate 50 --seed 1".split(" "),
    );
    expect(ran.exitCode, ran.all).toBe(0);
    const checked = await faultline("check", "results/latest");
    expect(checked.exitCode, checked.all).toBe(0);
    const flags = "--bug ack-before-commit --seed 4 --seeds 200 --jobs 1 --no-shrink".split(" ");
    const hunted = await faultline("hunt", "raft-kv", ...flags);
    expect(hunted.exitCode, hunted.all).toBe(1);
  });

  test("a missing Redis client library is reported with its install command", async () => {
    const [port] = (await reservePorts(1)).ports;
    const { all, exitCode } = await faultline(
      "suite",
      "work",
      "--redis",
      `redis://127.0.0.1:${port}`,
    );
    expect(exitCode, all).toBe(254);
    expect(all).toContain("npm install bullmq ioredis");
  });

  test("a client that is too old is reported when it is needed", async () => {
    await npmInstall(project, "--ignore-scripts", "pg@7.18.2");
    const { all, exitCode } = await faultline("run", "postgresql");
    expect(exitCode, all).toBe(254);
    expect(all).toMatch(/pg 8\.0\.3 or newer, but pg 7\.18\.2[\s\S]*npm install pg@latest/);
  });

  test("a typed configuration works with any module setting", async () => {
    writeFileSync(join(project, "faultline.config.ts"), CONFIG);
    writeFileSync(join(project, "older.cts"), CONFIG);
    writeFileSync(join(project, "wrong.ts"), WRONG);
    const files = ["faultline.config.ts", "older.cts", "wrong.ts"];
    const resolutions = [
      ["--module", "node16"],
      ["--module", "preserve", "--moduleResolution", "bundler"],
    ];
    for (const flags of resolutions) {
      const strict = ["--noEmit", "--strict", "--target", "es2022", "--ignoreConfig", ...flags];
      const { all, exitCode } = await run(process.execPath, TSC, ...strict, ...files);
      expect(exitCode, all).toBe(0);
    }
    const { exitCode, all } = await faultline("suite", "plan", "small");
    expect(exitCode, all).toBe(0);
    expect(all).toContain("raft-kv/register/kill/sim");
  });

  test("faultline/servers is typed, and loads without the client libraries", async () => {
    const files = ["servers.config.ts", "servers.cts"];
    for (const file of files) writeFileSync(join(project, file), SERVERS);
    const flags = ["--noEmit", "--strict", "--target", "es2022", "--module", "node16"];
    const typed = await run(process.execPath, TSC, ...flags, "--ignoreConfig", ...files);
    expect(typed.exitCode, typed.all).toBe(0);
    const { all, exitCode } = await faultline("run", "slow", "--config", "servers.config.ts");
    expect(exitCode, all).toBe(254);
    expect(all).toContain("npm install mysql2");
  });

  test("a server that is only a role needs no client library", async () => {
    const script = `import { mariadb } from "faultline/servers";
      console.log(JSON.stringify([mariadb.definition, mariadb.role()].map((it) => it.clientPackages)))`;
    const { all } = await run(process.execPath, "--input-type=module", "--eval", script);
    expect(JSON.parse(all)).toEqual([["mysql2"], null]);
  });

  test("the tests in docs/in-your-tests.md type-check and find their bugs", {
    tags: ["nightly"],
  }, async () => {
    install(project, {});
    for (const [name, text] of files) writeFileSync(join(project, name), text);
    const tests = [...files.keys()].filter((name) => name.endsWith(".test.ts"));
    const strict = ["--noEmit", "--strict", "--skipLibCheck", "--ignoreConfig"];
    const flags = ["--target", "es2022", "--module", "nodenext", "--lib", "es2022,dom"];
    const { all, exitCode } = await run(process.execPath, TSC, ...strict, ...flags, ...tests);
    expect(exitCode, all).toBe(0);
    const twice = await vitest(project, "ids.test.ts");
    expect(twice).toMatch(/INVALID {2}ids[\s\S]*FAULTLINE_SEED=\d+ npx vitest run ids.test.ts/);
    expect(await vitest(project, "restart.test.ts")).toContain("expected 'n1-1' not to be 'n1-1'");
    expect(await vitest(project, "limiter.test.ts")).toMatch(
      /INVALID {2}limiter[\s\S]*11 requests/,
    );
  });

  test("porcupine-ts can be imported and required, even where require cannot load ES modules", async () => {
    const says = "console.log(check(mutex, []).result)";
    const imports = `import { check, mutex } from "porcupine-ts"; ${says}`;
    const requires = `const { check, mutex } = require("porcupine-ts"); ${says}`;
    const ways = [
      ["--input-type=module", "--eval", imports],
      ["--no-experimental-require-module", "--input-type=commonjs", "--eval", requires],
    ];
    for (const way of ways) expect((await run(process.execPath, ...way)).all).toBe("ok");
  });
});
