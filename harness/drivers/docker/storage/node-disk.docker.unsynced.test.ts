import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { notAsRoot } from "../../../../systems-under-test/servers/not-as-root.ts";
import { decodeRecords } from "../../../node/decode-records.ts";
import { encodeOverwrite } from "../../../node/record-line.ts";
import { waitUntil } from "../../common/process-state.ts";
import { dockerForTests } from "../testing/docker-for-tests.ts";
import { inTrialRun } from "../trial-run.ts";
import { createDisks, type Disks, type NodeDisk } from "./node-disk.ts";
import { probeStorage } from "./probe-storage.ts";
import { newRun, startProgram, type TrialNode } from "./testing/trial.ts";

const docker = await dockerForTests();

it("this machine supports all disk faults", async () => {
  const capabilities = await inTrialRun(docker.daemon, (runId) =>
    probeStorage(docker.daemon, docker.image, runId),
  );
  expect(capabilities).toEqual({ powerLoss: null, diskFull: null, corruption: null });
});

describe("disks", () => {
  const run = newRun("disks");
  let disks: Disks;
  let disk: NodeDisk;
  const programs: TrialNode[] = [];

  async function start(program: string): Promise<TrialNode> {
    const node = await startProgram(docker, run, `const fs = require("node:fs"); ${program}`, {
      mounts: [disk.mount],
    });
    programs.push(node);
    return node;
  }
  async function read(file: string): Promise<string | undefined> {
    const reader = await start(`console.log(JSON.stringify(
      fs.existsSync("/data/${file}") ? fs.readFileSync("/data/${file}", "utf8") : "no such file"))`);
    const [line] = await reader.lines(1);
    // The container keeps the disk mounted until it exits.
    await reader.container.wait();
    return JSON.parse(line ?? "null");
  }

  beforeAll(async () => {
    disks = await createDisks({ ...docker, ...run, nodes: ["n1", "n2"] });
    disk = disks.of("n1");
  });
  afterAll(async () => {
    await Promise.all(programs.map((program) => program.remove()));
    await disks.destroy();
  });

  it("power loss discards unsynced data and nothing else", async () => {
    const node = await start(`
      const fd = fs.openSync("/data/log", "a");
      fs.writeSync(fd, "x".repeat(5000));
      fs.fsyncSync(fd);
      fs.writeSync(fd, "y".repeat(5000));
      fs.writeFileSync("/data/never-synced", "z");
      console.log("written");
      setInterval(() => {}, 1000);`);
    await node.lines(1);

    const proof = await disk.losePower(() => node.kill());

    expect(proof).toMatchObject({
      holds: true,
      evidence: {
        lost: [
          { file: "log", bytesBefore: 10_000, bytesAfter: 5000 },
          { file: "never-synced", bytesBefore: 1, bytesAfter: null },
        ],
      },
    });
    expect(await read("log")).toBe("x".repeat(5000));
    expect(await read("never-synced")).toBe("no such file");
  });

  it("undoes an overwrite that was not synced", async () => {
    const node = await start(`
      fs.writeFileSync("/data/term", "old", { flush: true });
      const fd = fs.openSync("/data", "r"); fs.fsyncSync(fd);
      fs.writeSync(fs.openSync("/data/term", "r+"), "new");
      console.log(fs.readFileSync("/data/term", "utf8"));
      setInterval(() => {}, 1000);`);
    expect(await node.lines(1)).toEqual(["new"]);
    await disk.losePower(() => node.kill());
    expect(await read("term")).toBe("old");
  });

  it("keeps everything when the node is only killed", async () => {
    const node = await start(`
      fs.writeFileSync("/data/killed", "not synced");
      console.log("written");
      setInterval(() => {}, 1000);`);
    await node.lines(1);
    await node.kill();
    expect(await read("killed")).toBe("not synced");
  });

  it("power loss works while another mount namespace holds the disk", async () => {
    const holder = await start(`
      fs.writeFileSync("/data/held", "synced", { flush: true });
      fs.appendFileSync("/data/held", " and more");
      console.log("written");
      setInterval(() => {}, 1000);`);
    await holder.lines(1);
    expect(await disk.losePower(async () => {})).toMatchObject({ holds: true });
    const writer = await start(`fs.appendFileSync("/data/held", " twice", { flush: true })`);
    await writer.container.wait();
    await holder.kill();
    expect(await disk.losePower(async () => {})).toMatchObject({ holds: true });
    expect(await read("held")).toBe("synced twice");
    expect(await waitUntil(10_000, () => loopDevices(run.runId).length === 2)).toBe(true);
  });

  it("power loss works although a server of another run started with a copy of all mounts", async () => {
    const node = await start("setInterval(() => {}, 1000)");
    const server = execa("sh", ["-c", `${notAsRoot("nobody")} $as sh -c 'echo begun; cat'`], {
      cwd: mkdtempSync(join(tmpdir(), "server-")),
    });
    try {
      await once(server.stdout, "data");
      expect(await disk.losePower(() => node.kill())).toMatchObject({ holds: true });
    } finally {
      server.stdin.end();
      await server;
    }
  });

  it("stays full for a running node until it is freed, even if the node deletes files", async () => {
    const node = await start(`
      let files = 0;
      const write = () => {
        try { fs.writeFileSync("/data/more" + ++files, "m".repeat(5000)); return "written"; }
        catch (error) { return error.code; }
      };
      fs.writeFileSync("/data/big", "b".repeat(1000000), { flush: true });
      console.log("ready");
      setInterval(() => { fs.rmSync("/data/big", { force: true }); console.log(write()); }, 200);`);
    await node.lines(1);
    // The node may free its file just before the evidence is read.
    expect(await disk.fill()).toMatchObject({ holds: true, evidence: { refusal: "ENOSPC" } });
    const seen = (await node.lines(0)).length;
    const lines = await node.lines(seen + 5);
    expect(lines.slice(seen + 1)).toEqual(lines.slice(seen + 1).map(() => "ENOSPC"));

    expect(await disk.free()).toMatchObject({ holds: true, evidence: { ballastBytes: 0 } });
    const then = (await node.lines(0)).length;
    expect((await node.lines(then + 3)).at(-1)).toBe("written");
    await node.kill();
  });

  it("can be filled and freed while the node is down, and stays full after a power loss", async () => {
    await disk.fill();
    expect(await disk.losePower(async () => {})).toMatchObject({ holds: true });
    expect(await disk.fill()).toMatchObject({ holds: true, evidence: { availableBytes: 0 } });
    expect(await disk.free()).toMatchObject({ holds: true });
    expect(await disk.free()).toMatchObject({ holds: true });
  });

  it("permanently corrupts a host's data", async () => {
    const corruption = { kind: "misdirected", bound: "found-out", seed: 1 } as const;
    expect(await disk.canCorrupt(corruption)).toBe(false);
    const bytes = encodeOverwrite({ file: "log", at: 0 }, ["1", "2"]);
    const writer = await start(`
      fs.writeFileSync("/data/log.jsonl", ${JSON.stringify(bytes)}, { flush: true });
      console.log("written");`);
    await writer.container.wait();
    expect(await disk.canCorrupt(corruption)).toBe(true);
    expect(await disk.corrupt(corruption)).toMatchObject({ holds: true, isDetected: true });
    await disk.losePower(async () => {});
    const left = Buffer.from((await read("log.jsonl")) ?? "");
    expect(decodeRecords("log", left).corruption).not.toBeNull();
  });

  it("does not touch the disks of another run, and leaves no loop device behind", async () => {
    const other = newRun("disks-beside");
    const beside = await createDisks({
      ...docker,
      ...other,
      nodes: ["n1", "n2", "n3"],
    });
    expect(loopDevices(other.runId)).toHaveLength(3);
    await beside.of("n1").losePower(async () => {});
    await beside.destroy();
    expect(await waitUntil(10_000, () => loopDevices(other.runId).length === 0)).toBe(true);
    expect(await disk.losePower(async () => {})).toMatchObject({ holds: true });
  });

  it("leaves nothing behind when all containers are removed by force", async () => {
    const client = docker.daemon.docker;
    const other = newRun("disks-by-force");
    const doomed = await createDisks({ ...docker, ...other, nodes: ["n1"] });
    const node = await startProgram(docker, other, "setInterval(() => {}, 1000)", {
      mounts: [doomed.of("n1").mount],
    });
    await client.getContainer(`faultline-${other.runId}-keeper`).remove({ force: true });
    expect(loopDevices(other.runId)).toHaveLength(1);
    await expect(doomed.of("n1").losePower(async () => {})).rejects.toThrow("The disk helper");
    expect(() => doomed.of("n1").mount).toThrow("failed power loss: The disk helper");
    await node.remove();
    expect(await waitUntil(10_000, () => loopDevices(other.runId).length === 0)).toBe(true);
    await doomed.destroy();
    const { Volumes } = await client.listVolumes({
      filters: { label: [`faultline.run=${other.runId}`] },
    });
    expect(Volumes ?? []).toEqual([]);
  });
});

describe("a Docker daemon without loop devices", () => {
  it("falls back to plain volumes, which support corruption", async () => {
    const { daemon, image } = docker;
    const run = newRun("folders");
    const client: typeof daemon.docker = Object.create(daemon.docker, {
      createContainer: {
        value: (options: { HostConfig: { CapAdd: string[] } }) =>
          daemon.docker.createContainer({
            ...options,
            HostConfig: { ...options.HostConfig, CapAdd: ["DAC_OVERRIDE", "FOWNER"] },
          }),
      },
    });
    const disks = await createDisks({ daemon: { docker: client }, image, ...run, nodes: ["n1"] });
    const disk = disks.of("n1");
    const node = await startProgram(
      { daemon, image },
      run,
      `require("node:fs").writeFileSync("/data/file.jsonl", "content"); console.log("written")`,
      { mounts: [disk.mount] },
    );
    try {
      expect(disks.capabilities).toEqual({
        powerLoss: expect.stringMatching(
          /^could not create a file system on a loop device: .*mount/s,
        ),
        diskFull: expect.stringMatching(/^could not create a file system on a loop device/),
        corruption: null,
      });
      expect(await node.lines(1)).toEqual(["written"]);
      await expect(disk.losePower(async () => {})).rejects.toThrow("do not support power loss");
      await expect(disk.fill()).rejects.toThrow("do not support the disk-full fault");
      const corruption = { kind: "truncate", bound: "none", seed: 1 } as const;
      expect(await disk.corrupt(corruption)).toMatchObject({
        holds: true,
        isDetected: false,
        evidence: { file: "file", before: 7 },
      });
    } finally {
      await node.remove();
      await disks.destroy();
    }
  });
});

/** The loop devices on this machine that belong to one run. */
function loopDevices(runId: string): readonly string[] {
  return readdirSync("/sys/block").filter((device) => {
    const file = `/sys/block/${device}/loop/backing_file`;
    return existsSync(file) && readFileSync(file, "utf8").includes(`faultline-${runId}-keeper/`);
  });
}
