import { readFileSync, realpathSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { FIXED_WORKER, OUTBOX_FILES, stalling } from "../../cli/service/testing/outbox-tutorial.ts";
import { prepareDaemon } from "../../drivers/docker/docker-driver.ts";
import { ensureServerImage } from "../../drivers/docker/images/server-image.ts";
import { composeProject } from "../../drivers/docker/project/testing/compose-project.ts";
import { packageRoot } from "../../node/compiled-entry.ts";

const PAGE = readFileSync(join(packageRoot(), "docs/compose.md"), "utf8");
const block = (language) => new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\`$`, "m").exec(PAGE)[1];
const RUNS = [...PAGE.matchAll(/^ {4}npx faultline run shop (.*)$/gm)].map(([, flags]) =>
  flags.split(" "),
);

const POSTGRES = `
  PATH=$$PATH:$$(echo /usr/lib/postgresql/*/bin)
  test -d /tmp/db || { initdb -N -D /tmp/db && echo "host all all all trust" >>/tmp/db/pg_hba.conf; }
  exec postgres -D /tmp/db -h "*" -k /tmp`;

/** The page's Compose file, with local images in place of those from a registry. */
async function composeFile() {
  const { base, daemon } = await prepareDaemon(() => {});
  const image = await ensureServerImage({ daemon, onProgress: () => {} }, base, ["postgresql"]);
  const { api, db, worker } = parse(block("yaml"), { merge: true }).services;
  const modules = realpathSync(createRequire(import.meta.url).resolve("pg")).replace(
    /\/pg\/lib\/.*/,
    "",
  );
  const local = (app) => ({
    ...app,
    image: base,
    volumes: [...app.volumes, `${modules}:/node_modules:ro`],
  });
  const postgres = {
    ...db,
    image,
    user: "postgres",
    command: ["sh", "-c", POSTGRES],
    expose: ["5432"],
  };
  return JSON.stringify({ services: { db: postgres, api: local(api), worker: local(worker) } });
}

test("the steps of docs/compose.md find the double charge, and pass with the fix", async () => {
  const { "faultline.config.ts": _, ...application } = OUTBOX_FILES;
  const { compose, cwd, faultline, name } = composeProject({
    ...application,
    "worker.mjs": stalling(application["worker.mjs"], "/tmp/stalled"),
    "compose.yaml": await composeFile(),
  });
  await compose("up", "-d");
  await faultline("init");
  const file = join(cwd, "faultline.config.ts");
  const written = readFileSync(file, "utf8");
  expect(written.replaceAll(name, "shop").replace(/^ *\/\/.*\n/gm, "")).toContain(block("ts"));
  const asItIs = await faultline("run", name, "--faults", "none", "--time-limit", "1");
  expect(asItIs.exitCode, asItIs.all).toBe(0);

  writeFileSync(
    file,
    written.replace(/^.*YOUR REQUESTS[\s\S]*end of your requests.*$/m, () => block("js")),
  );
  const buggy = await faultline("run", name, ...RUNS[0], "--seed", "1");
  expect(buggy.exitCode, buggy.all).toBe(1);
  expect(buggy.all).toMatch(/was charged [2-9] times/);

  writeFileSync(join(cwd, "worker.mjs"), FIXED_WORKER);
  await compose("restart", "-t", "0", "worker");
  const fixed = await faultline("run", name, ...RUNS[1], "--seed", "1");
  expect(fixed.exitCode, fixed.all).toBe(0);
}, 420_000);
