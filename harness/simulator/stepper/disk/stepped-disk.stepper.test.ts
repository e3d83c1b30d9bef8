import { lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { blockHashesIn } from "../../../cluster/server/data-files/corruption.ts";
import { filesBelow } from "../../../cluster/server/data-files/snapshot.ts";
import { lostDataLines } from "../../../core/faults/lost-data.ts";
import { DEFAULT_POLICY } from "../../../core/plans/stepper-policy.ts";
import { random } from "../../../core/random.ts";
import { World } from "../../engine/world.ts";
import { SteppedNode } from "../stepped-node.ts";
import { CHECKED_FLAGS, compileScenarios } from "../testing/scenarios.ts";
import { NaiveDisk, SYNCING_WRITES } from "./testing/naive-disk.ts";

const project = compileScenarios("disk-calls");
const ROUNDS = 200 * Number(process.env.CASES_FACTOR ?? 1);

afterEach(() => vi.unstubAllEnvs());

/** A node that makes the given calls and then exits, which loses as little as a kill does. */
async function newNode(diskMegabytes = 64) {
  const world = new World();
  let [command, output] = [["./program"], ""];
  const node = new SteppedNode({
    simulation: { world, fail: (error) => expect.fail(error.message) },
    ...{
      name: "n1",
      seed: 1,
      policy: DEFAULT_POLICY,
      dataFolder: "/data",
      diskMegabytes,
      logs: [],
    },
    launch: () => ({ command, env: {}, files: {}, project }),
    observer: { onOutput: (_node, _stream, text) => (output += text) },
    ...{ onEnd() {}, onRefusal: expect.fail, reportDeparture: expect.fail },
  });
  await node.prepare();
  onTestFinished(() => node.dispose());
  const exec = (...words) => {
    [command, output] = [words, ""];
    node.start();
    while (node.state !== "down" && world.step());
    return output;
  };
  const textOf = ({ what, path, other = "-", offset = 0, size = 0, byte = 0 }) =>
    `${what} ${path} ${other} ${offset} ${size} ${byte}`;
  const run = (...calls) => exec("./program", ...calls.map((it) => (it.what ? textOf(it) : it)));
  const { folder } = node.disk;
  const files = () => new Map(filesBelow(folder).map((it) => [it, readFileSync(join(folder, it))]));
  return { node, exec, run, files, folder };
}

const WRITES = ["write", "writev", "pwrite", "pwritev", "append", "append", "O_DIRECT"];
const OTHERS = ["truncate", "ftruncate", "O_TRUNC", "fallocate", "punch", "zero", "unlink"];

function randomCall(stream, files, byte) {
  const [path, other] = stream.shuffle(["a", "b", "c", "d"]);
  const [own, source] = [files.get(path), files.get(other)];
  const [offset, size] = [stream.below(9_000), stream.between(1, stream.pick([100, 1_500, 9_000]))];
  const choices = own
    ? [
        WRITES,
        WRITES,
        WRITES,
        SYNCING_WRITES.slice(0, 3),
        OTHERS,
        ["fsync", "fdatasync", "sync_file_range"],
      ]
    : [["create", "create", "O_TMPFILE"]];
  if (source && source !== own) choices.push(own ? ["rename", "exchange"] : ["rename", "link"]);
  if (own && source !== own && source?.length >= size)
    choices.push(["copy_file_range", "sendfile"]);
  if (own?.length >= offset + size) choices.push(["store", "mprotect", "msync"]);
  if (stream.chance(1, 25)) return { what: stream.pick(["fsync", "syncfs"]), path: "." };
  const what = stream.pick(stream.pick(choices));
  return {
    what,
    path,
    offset: what === "O_DIRECT" ? 512 * Math.ceil(offset / 512) : offset,
    size: what === "O_DIRECT" ? 512 * Math.ceil(size / 512) : size,
    byte,
    ...(/rename|exch|^link|copy|send/.test(what) && { other }),
  };
}

test("a power loss leaves only what a naive model allows, and each kind of loss occurs", async () => {
  vi.stubEnv("FAULTLINE_STEPPER_CFLAGS", CHECKED_FLAGS);
  const { node, folder, run, files } = await newNode();
  const seen = new Set();
  let naive = new NaiveDisk();
  for (let round = 1; round <= ROUNDS; round++) {
    const stream = random(round, "calls");
    const calls = Array.from({ length: stream.between(1, 12) }, () => {
      const call = randomCall(stream, naive.files, stream.between(1, 255));
      naive.apply(call);
      return call;
    });
    const story = `round ${round}: ${JSON.stringify(calls)}`;
    expect(run(...calls), story).toBe("");
    const before = files();
    expect(areEqual(before, naive.files), story).toBe(true);
    if (stream.chance(1, 4)) continue;
    const loss = node.losePower(round);
    const after = files();
    expect(naive.allows(after), `${story} ${JSON.stringify(loss)}`).toBe(true);
    if (loss.lostWrites === 0) expect(areEqual(before, after), story).toBe(true);
    for (const kind of lostDataLines(loss)
      .join()
      .match(/later write|bytes of|the \w+|a hole/g) ?? [])
      seen.add(kind);
    for (const { bytesAfter, bytesBefore } of loss.lost)
      seen.add(bytesAfter < bytesBefore ? "shorter" : "zeros or old data");
    if (loss.keptWrites > 0) seen.add(loss.lostWrites > 0 ? "some kept" : "all kept");
    // The naive model gives each name its own file.
    const linked = [...after.keys()].filter((it) => lstatSync(join(folder, it)).nlink > 1);
    if (linked.length > 0)
      run(...linked.map((path) => ({ what: "unlink", path })), "syncfs . - 0 0 0");
    naive = new NaiveDisk(files());
  }
  expect([...seen].sort()).toEqual(
    [
      ...[
        "a hole",
        "all kept",
        "bytes of",
        "later write",
        "shorter",
        "some kept",
        "zeros or old data",
      ],
      ...["the creation", "the exchange", "the new", "the removal", "the rename"],
    ].sort(),
  );
});

function areEqual(a, b) {
  return a.size === b.size && [...a].every(([path, data]) => b.get(path)?.equals(data));
}

/** What 60 power losses leave after the calls, each on a folder that `setUp` has prepared and synced. */
async function outcomes(setUp, calls, describe) {
  const { exec, files, folder, node, run } = await newNode();
  const seen = new Set();
  for (let seed = 1; seed <= 60; seed++) {
    expect(exec("sh", "-c", `cd /data; rm -rf *; ${setUp}; sync`)).toBe("");
    for (const start of calls) expect(run(...start)).toBe("");
    node.losePower(seed);
    seen.add(
      describe
        ? describe(folder)
        : [...files()].map(([path, it]) => `${path}=${[...it].join("")}`).join(" "),
    );
  }
  return [...seen].sort();
}

const OLD = "printf '\\1' >a";

test("a rename without a sync can leave an empty file, and a kill does not save it", async () => {
  const calls = [["create b - 0 0 0", "write b - 0 1 2", "rename a b 0 0 0"], []];
  expect(await outcomes(OLD, calls)).toEqual(
    expect.arrayContaining(["a=", "a=0", "a=1", "a=2", "a=1 b="]),
  );
});

test("the sync of a file commits its rename, and the names that changed before its last write", async () => {
  const calls = [
    ["unlink c - 0 0 0", "append a - 0 1 2", "fdatasync a - 0 0 0", "rename b a 0 0 0"],
  ];
  expect(await outcomes(`${OLD}; : >c`, calls)).toEqual(["a=12", "b=12"]);
  expect(await outcomes(OLD, [["rename b a 0 0 0", "fsync b - 0 0 0"]])).toEqual(["b=1"]);
});

test("an append cannot outlive an earlier change of names, but an overwrite can", async () => {
  const after = (write) => outcomes(`${OLD}; : >c`, [["unlink c - 0 0 0", write]]);
  expect(await after("append a - 0 1 2")).toEqual(["a=1", "a=1 c=", "a=10", "a=12"]);
  expect(await after("write a - 0 1 2")).toEqual(["a=1", "a=1 c=", "a=2", "a=2 c="]);
});

test("synced zeros at the end of a mapped file survive", async () => {
  const calls = [["store a - 0 1 2", "append a - 0 3 0", "fsync a - 0 0 0", "write a - 0 1 3"]];
  expect(await outcomes(OLD, calls)).toEqual(["a=2000", "a=3000"]);
});

test("a hole in a sector cannot outlive an earlier store to that sector", async () => {
  const calls = [["store a - 0 2 2", "punch a - 0 1 0"]];
  expect(await outcomes("printf '\\1\\1' >a", calls)).toEqual(["a=02", "a=11", "a=22"]);
});

test("the kernel writes changes back after 30 seconds", async () => {
  expect(
    await outcomes(OLD, [["write a - 0 1 2", "sleep - - 0 31 0", "create b - 0 0 0"]]),
  ).toEqual(["a=2", "a=2 b="]);
});

test("folders, links and permissions come back", async () => {
  const setUp = "mkdir -m 750 d; ln -s nowhere d/l; echo x >d/f; chmod 400 d/f";
  const calls = [
    ["unlink d/l - 0 0 0", "unlink d/f - 0 0 0", "rmdir d - 0 0 0", "mkdir e - 0 0 0"],
  ];
  const entryOf = (path) =>
    lstatSync(path).isSymbolicLink()
      ? readlinkSync(path)
      : (lstatSync(path).mode & 0o777).toString(8);
  const describe = (folder) =>
    readdirSync(folder)
      .flatMap((it) => [it, ...readdirSync(join(folder, it)).map((name) => `${it}/${name}`)])
      .map((it) => `${it}:${entryOf(join(folder, it))}`)
      .sort()
      .join(" ");
  expect(await outcomes(setUp, calls, describe)).toEqual(
    ["", "d:750", "d/f:400 d/l:nowhere d:750", "d/f:400 d:750", "e:750"].sort(),
  );
});

test("a link to a folder of the host is not followed", async () => {
  const { exec, files, node } = await newNode();
  expect(exec("ln", "-s", project, "/data/link")).toBe("");
  expect(files().size).toBe(0);
  expect(node.disk.damage(blockHashesIn).size).toBe(0);
});

test("a removed file stays removed once its space is used, and a power loss empties the other folders", async () => {
  const { exec, files, node } = await newNode(1);
  for (let seed = 1; seed <= 10; seed++) {
    const fill = (name) => `head -c 700000 /dev/urandom >${name}`;
    expect(
      exec("sh", "-c", `cd /data; rm -f b; ${fill("a")}; sync; rm a; ${fill("b")}; echo >/tmp/x`),
    ).toBe("");
    node.losePower(seed);
    expect(files().has("a")).toBe(false);
  }
  expect(exec("cat", "/tmp/x")).toContain("No such file");
});

test("a full disk stays full when a file is removed, until the fault is healed", async () => {
  const { node, run } = await newNode();
  run("create a - 0 0 0", "write a - 0 9000 1", "create b - 0 0 0");
  node.disk.setFull(true);
  expect(node.disk.freeBytes).toBe(0);
  expect(run("unlink a - 0 0 0", "write b - 8192 9000 1", "write b - 0 1 1")).toContain(
    "No space left on device",
  );
  node.disk.setFull(false);
  expect(run("write b - 0 9000 1")).toBe("");
});

test.each([
  ["before-create", 'open("/data/a")', ""],
  ["after-write", 'pwrite64("/data/a")', "a:9"],
  ["before-truncate", 'ftruncate("/data/a")', "a:9"],
  ["after-truncate", 'ftruncate("/data/a")', "a:4"],
  ["before-fsync", 'fsync("/data/a")', "a:4"],
  ["after-rename", 'rename("/data/a", "/data/b")', "b:4"],
  ["before-unlink", 'unlink("/data/b")', "b:4"],
  ["after-unlink", 'unlink("/data/b")', ""],
])("a thread stops %s", async (at, call, left) => {
  const { files, node, run } = await newNode();
  const onReached = vi.fn();
  node.disk.calls.trap([{ at, nth: 1 }], onReached);
  run(
    "create a - 0 0 0",
    "pwrite a - 0 9 1",
    "ftruncate a - 0 4 0",
    "fsync a - 0 0 0",
    "rename b a 0 0 0",
    "unlink b - 0 0 0",
    "create c - 0 0 0",
  );
  expect([node.state, node.disk.textOf(onReached.mock.calls[0][0].call)]).toEqual([
    "running",
    call,
  ]);
  expect([...files()].map(([path, it]) => `${path}:${it.length}`).join()).toBe(left);
});

const SYNC = "fsync a - 0 0 0";

test.each([
  ["a retry saves nothing", ["write a - 0 1 2", SYNC, SYNC], [1, 1]],
  ["a write with O_SYNC is lost", ["O_SYNC a - 0 1 2", SYNC], [1, 1]],
  ["an append leaves zeros", ["append a - 0 1 2", SYNC, SYNC], [1, 1, 0]],
  [
    "another write saves the whole page",
    ["write a - 0 1 2", SYNC, "write a - 1 1 3", SYNC],
    [2, 3],
  ],
  ["a store of the same bytes saves them", ["write a - 0 1 2", SYNC, "msync a - 0 1 2"], [2, 1]],
  ["a direct write stays", ["O_DIRECT a - 0 512 2", SYNC, SYNC], [2, 2, 2]],
  ["another open file gets the error too", ["second-sync a - 0 1 2"], [1, 1]],
])("after a failed sync, %s", async (_, calls, left) => {
  const { files, node, run } = await newNode();
  run("create a - 0 0 0", "write a - 0 2 1", SYNC, "create b - 0 0 0");
  node.disk.calls.tamper({ call: "fsync", count: 1, onFirst() {} });
  expect(run(...calls, "sendfile b a 0 3 0").match(/Input\/output error/g)).toHaveLength(1);
  // Until the node stopped, reads saw the write.
  expect([...files().get("b")]).toContain(2);
  expect([...files().get("a").subarray(0, 3)]).toEqual(left);
  expect(node.disk.takeRemarks()).toHaveLength(left.includes(2) ? 0 : 1);
});

test("each kind of call can fail, and then changes nothing", async () => {
  const { files, node, run } = await newNode();
  run("create a - 0 0 0", "write a - 0 2 1");
  const before = files();
  for (const [call, ...calls] of [
    ["read", "read a - 0 1 0", "pread a - 1 1 0", "preadv a - 0 1 0"],
    ["write", "aio a - 0 512 2"],
    ["rename", "rename b a 0 0 0"],
    ["truncate", "ftruncate a - 0 1 0", "O_TRUNC a - 0 0 0"],
    ["create", "create b - 0 0 0", "mkdir b - 0 0 0"],
    ["unlink", "unlink a - 0 0 0"],
  ]) {
    node.disk.calls.tamper({ call, onFirst() {} });
    // A read at the end of a file does not reach the disk.
    expect(run(...calls, "pread a - 2 1 0")).toBe(
      calls.map((it) => `${it}: Input/output error\n`).join(""),
    );
  }
  expect(files()).toEqual(before);
});

test("a kill tears a buffered write, and only between its pages", async () => {
  const { files, node, run } = await newNode();
  const sizes = new Set();
  run("create a - 0 0 0", "create b - 0 0 0");
  for (let round = 0; round < 8; round++) {
    const onReached = vi.fn();
    node.disk.calls.trap([{ at: "before-write", nth: 1, tears: true }], onReached);
    run(
      "O_TRUNC a - 0 0 0",
      "O_DIRECT b - 0 8192 1",
      "write b - 0 4096 1",
      "writev a - 100 12188 1",
    );
    node.disk.calls.tear(onReached.mock.calls[0][0]);
    node.end({ by: "signal", how: "was killed" });
    sizes.add(files().get("a").length);
  }
  expect(sizes).toEqual(new Set([4_096, 8_192]));
  expect(node.disk.takeRemarks()).toContain(
    "the kill tore a write of 12,188 bytes to a after 3,996 bytes",
  );
});

test("direct I/O needs an aligned offset, size and address", async () => {
  const { run } = await newNode();
  const good = ["O_DIRECT a - 512 512 1", "F_SETFL a - 0 512 1", "direct-read a - 1024 1 0"];
  const bad = [
    "O_DIRECT a - 1 512 1",
    "O_DIRECT a - 0 100 1",
    "F_SETFL a - 1 512 1",
    "direct-read a - 0 1 0",
    "aio a - 0 100 1",
  ];
  expect(run("create a - 0 0 0", ...good, ...bad)).toBe(
    bad.map((it) => `${it}: Invalid argument\n`).join(""),
  );
});

test("a sync of kernel AIO can overtake a write that is in flight", async () => {
  const first = (folder) => readFileSync(join(folder, "a"))[0];
  expect(await outcomes(OLD, [["aio a - 0 512 2"]], first)).toEqual([1, 2]);
  expect(await outcomes(OLD, [["aio-RWF_DSYNC a - 0 512 2"]], first)).toEqual([2]);
});

test.each(["before-write", "after-write", "before-fsync", "after-fsync"])(
  "a request of kernel AIO stops %s",
  async (at) => {
    vi.stubEnv("FAULTLINE_STEPPER_CFLAGS", CHECKED_FLAGS);
    const { files, node, run } = await newNode();
    node.disk.calls.trap([{ at, nth: 1 }], () => {});
    run("create a - 0 0 0", "aio a - 0 512 2");
    expect([node.state, files().get("a").length]).toEqual([
      "running",
      at === "before-write" ? 0 : 512,
    ]);
    node.end({ by: "signal", how: "was killed" });
    expect(files().get("a").length).toBe(512);
  },
);
