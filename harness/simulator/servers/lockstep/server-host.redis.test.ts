import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { packageRoot } from "../../../node/compiled-entry.ts";
import { isRunning } from "./server-host.ts";

const HERE = "harness/simulator/servers/lockstep";
const PROGRAM = `dist/${HERE}/testing/controller-main.js`;
/** This user has no home folder, so the libraries cannot be cached either. */
const NOBODY = { uid: 65_534, gid: 65_534, env: { PATH: process.env.PATH, HOME: "/nonexistent" } };

// Another user may be unable to read the repository, or the temporary folder of the tests.
const copy = mkdtempSync("/tmp/faultline-package-");
chmodSync(copy, 0o755);
for (const path of ["package.json", "dist/chunks", PROGRAM, HERE])
  cpSync(join(packageRoot(), path), join(copy, path), { recursive: true });
spawnSync("chmod", ["-R", "a+rX", copy]);
afterAll(() => rmSync(copy, { recursive: true }));

test.for([
  ["this user", {}],
  ["an ordinary user", NOBODY],
])("nothing outlives a controller of %s that is killed", async ([, user], { skip }) => {
  const options = { ...user, cwd: copy };
  skip(
    spawnSync(process.execPath, ["-v"], options).status !== 0,
    "cannot run Node.js as that user",
  );
  const stdio = ["ignore", "pipe", "inherit"];
  const controller = spawn(process.execPath, [PROGRAM], { ...options, stdio });
  try {
    const { folder, pids } = JSON.parse(await once(controller.stdout, "data"));
    await expect.poll(() => existsSync(join(folder, "socket")), { timeout: 60_000 }).toBe(true);
    await expect
      .poll(() => readFileSync(`/proc/${pids[2]}/stat`, "utf8"), { timeout: 60_000 })
      .toContain(") T ");
    expect(pids.filter(isRunning)).toEqual(pids);
    controller.kill("SIGKILL");
    const left = () => [...pids.filter(isRunning), ...[folder].filter(existsSync)];
    await expect.poll(left, { timeout: 60_000 }).toEqual([]);
  } finally {
    controller.kill("SIGKILL");
  }
});
