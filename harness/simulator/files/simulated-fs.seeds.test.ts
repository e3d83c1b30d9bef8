import { once } from "node:events";
import realFs from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import fc from "fast-check";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { createFs } from "./simulated-fs.ts";
import { Volume } from "./volume.ts";

const scratch = realFs.mkdtempSync(path.join(tmpdir(), "files-"));
afterAll(() => realFs.rmSync(scratch, { recursive: true }));

function simulated(
  volume = new Volume({ visible: [scratch], folders: ["/data"] }),
  overrides = {},
) {
  return createFs(volume, {
    cwd: () => scratch,
    nowMs: () => 1_000,
    isAlive: () => true,
    later: (_, run) => void setImmediate(run),
    change: (_call, _path, run) => run(),
    refuse: (name) => {
      throw new Error(`refused ${name}`);
    },
    print: () => {},
    ...overrides,
  });
}

describe.each([
  ["real", () => realFs],
  ["simulated", () => simulated()],
])("the contract of %s files", (_, create) => {
  function fresh() {
    const fs = create();
    const folder = fs.mkdtempSync(`${scratch}/case-`);
    return { fs, at: (name) => path.join(folder, name) };
  }

  test("paths are looked up name by name, and arguments are checked", () => {
    const { fs, at } = fresh();
    fs.writeFileSync(at("file"), "");
    fs.symlinkSync("file", at("link"));
    const failures = {
      ENOENT: () => fs.readFileSync(`${at("missing")}/../file`),
      ENAMETOOLONG: () => fs.writeFileSync(at("n".repeat(256)), ""),
      EISDIR: () => fs.writeFileSync(`${at("new")}/`, ""),
      ELOOP: () => fs.openSync(at("link"), fs.constants.O_NOFOLLOW),
      EACCES: () => fs.accessSync(at("file"), fs.constants.X_OK),
      ERR_INVALID_ARG_VALUE: () => fs.readFileSync(at("file"), "utf-9"),
      ERR_INVALID_ARG_TYPE: () => fs.writevSync(1, "text"),
      ERR_OUT_OF_RANGE: () => fs.fsyncSync(-1),
    };
    for (const [code, fail] of Object.entries(failures))
      expect(fail).toThrow(expect.objectContaining({ code }));
  });

  test("descriptors have positions, and appends go to the end", () => {
    const { fs, at } = fresh();
    const fd = fs.openSync(at("a"), "w+");
    expect(fs.writeSync(fd, "hello")).toBe(5);
    fs.writeSync(fd, Buffer.from("xJx"), 1, 1, 0);
    fs.writevSync(fd, [Buffer.from(" "), Buffer.from("you")]);
    fs.writeSync(fd, "21", 11, "hex");
    const buffer = Buffer.alloc(4, ".");
    expect(fs.readSync(fd, buffer, { offset: 1, length: 2, position: 1 })).toBe(2);
    expect(buffer.toString()).toBe(".el.");
    fs.closeSync(fd);
    fs.appendFileSync(pathToFileURL(at("a")), "?");
    expect(fs.readFileSync(Buffer.from(at("a")), "utf8")).toBe("Jello you\0\0!?");
    expect(() => fs.fsyncSync(fd)).toThrow("EBADF: bad file descriptor, fsync");
  });

  test("errors have Node's message and fields", async () => {
    const { fs, at } = fresh();
    await expect(fs.promises.rename(at("a"), at("b"))).rejects.toMatchObject({
      message: `ENOENT: no such file or directory, rename '${at("a")}' -> '${at("b")}'`,
      code: "ENOENT",
      errno: -2,
      syscall: "rename",
      path: at("a"),
      dest: at("b"),
    });
    const invalid = expect.objectContaining({ code: "ERR_INVALID_ARG_TYPE" });
    expect(() => fs.writeFile(at("a"), 5, () => {})).toThrow(invalid);
    expect(() => fs.stat(at("a"))).toThrow(invalid);
    const signal = AbortSignal.abort();
    await expect(fs.promises.writeFile(at("a"), "x", { signal })).rejects.toMatchObject({
      name: "AbortError",
    });
    expect(fs.existsSync(at("a"))).toBe(false);
  });

  test("callbacks run later, and work with promisify", async () => {
    const { fs, at } = fresh();
    let isCalled = false;
    fs.access(at(""), () => {
      isCalled = true;
    });
    expect(isCalled).toBe(false);
    const fd = await promisify(fs.open)(at("a"), "a+");
    expect(await promisify(fs.write)(fd, "abc")).toEqual({ bytesWritten: 3, buffer: "abc" });
    const { bytesRead, buffer } = await promisify(fs.read)(fd, { position: 1 });
    expect(buffer.toString("utf8", 0, bytesRead)).toBe("bc");
    await promisify(fs.close)(fd);
    expect(await promisify(fs.exists)(at("a"))).toBe(true);
  });

  test("a FileHandle outlives its name, and closes after its pending operations", async () => {
    const { fs, at } = fresh();
    const handle = await fs.promises.open(at("a"), "a+");
    await handle.appendFile("one\n");
    await fs.promises.writeFile(handle, Readable.from(["two\n", "three"]));
    await fs.promises.unlink(at("a"));
    await handle.truncate(7);
    expect(await handle.stat()).toMatchObject({ size: 7, nlink: 0 });
    expect((await handle.read(Buffer.alloc(3), 0, 3, 4)).buffer.toString()).toBe("two");
    await Promise.all([handle.sync(), handle.close()]);
    await expect(handle.sync()).rejects.toMatchObject({ code: "EBADF" });
  });

  test("streams read and write, also through a FileHandle", async () => {
    const { fs, at } = fresh();
    await pipeline(
      Readable.from(["a\n", "b\n", "c"]),
      fs.createWriteStream(at("a"), { flush: true }),
    );
    expect(await text(fs.createReadStream(at("a"), { start: 2, end: 3 }))).toBe("b\n");
    const lines = [];
    for await (const line of (await fs.promises.open(at("a"))).readLines()) lines.push(line);
    expect(lines).toEqual(["a", "b", "c"]);
    expect((await once(new fs.ReadStream(at("b")), "error"))[0].code).toBe("ENOENT");
  });

  test("directories, links and metadata", () => {
    const { fs, at } = fresh();
    expect(fs.mkdirSync(at("d/e"), { recursive: true })).toBe(at("d"));
    fs.writeFileSync(at("d/e/f"), "x", { mode: 0o600 });
    fs.symlinkSync("d/e", at("s"));
    expect(fs.realpathSync(at("s/f"))).toBe(fs.realpathSync.native(at("d/e/f")));
    expect(fs.readdirSync(at("d"), { recursive: true })).toEqual(["e", "e/f"]);
    const entries = fs.readdirSync(at(""), { withFileTypes: true });
    expect(entries.map((it) => [it.name, it.isDirectory(), it.isSymbolicLink()])).toEqual([
      ["d", true, false],
      ["s", false, true],
    ]);
    fs.utimesSync(at("s/f"), 1, new Date(2_000));
    const stats = fs.statSync(at("s/f"));
    expect([stats instanceof fs.Stats, stats.isFile(), stats.mode]).toEqual([true, true, 0o100600]);
    expect(stats.mtime).toEqual(new Date(2_000));
    expect(fs.statSync(at("s/f"), { bigint: true }).size).toBe(1n);
    expect(fs.statSync(at("x"), { throwIfNoEntry: false })).toBeUndefined();
  });
});

test("random operations have the same results and error codes as on real files", () => {
  const name = fc.constantFrom("a", "b", "a/a", "a/b", "b/a");
  const data = fc.constantFrom("", "x", "yyy");
  const operation = fc.oneof(
    fc.tuple(fc.constantFrom("mkdir", "rmdir", "unlink", "readdir", "readFile", "readlink"), name),
    fc.tuple(fc.constantFrom("rename", "link", "symlink"), name, name),
    fc.tuple(fc.constantFrom("writeFile", "appendFile"), name, fc.record({ data })),
    fc.tuple(fc.constant("truncate"), name, fc.record({ data: fc.nat(4) })),
    fc.tuple(fc.constant("mkdir"), name, fc.constant({ data: undefined })),
  );
  const resultsOn = (fs, operations) => {
    const folder = fs.mkdtempSync(`${scratch}/random-`);
    return operations.map(([call, ...args]) => {
      try {
        const values = args.map((it) => (typeof it === "string" ? `${folder}/${it}` : it.data));
        return String(fs[`${call}Sync`](...values)).replace(folder, "");
      } catch (error) {
        return error.code;
      }
    });
  };
  const fs = simulated();
  fc.assert(
    fc.property(fc.array(operation, { minLength: 15, maxLength: 30 }), (operations) => {
      expect(resultsOn(fs, operations)).toEqual(resultsOn(realFs, operations));
    }),
    { seed: 1, numRuns: Number(process.env.FILE_CASES ?? 100) },
  );
});

describe("the real file system", () => {
  test("is readable, and changes stay on the node's own disk", () => {
    realFs.writeFileSync(`${scratch}/config`, "real");
    realFs.writeFileSync(`${scratch}/other`, "real");
    const fs = simulated();
    fs.appendFileSync("config", "+");
    fs.rmSync("other");
    fs.writeFileSync(`${tmpdir()}/simulated-only`, "");
    expect([fs.readFileSync("config", "utf8"), fs.existsSync("other")]).toEqual(["real+", false]);
    expect(simulated().readFileSync("config", "utf8")).toBe("real");
    expect(realFs.readFileSync(`${scratch}/other`, "utf8")).toBe("real");
    expect(realFs.existsSync(`${tmpdir()}/simulated-only`)).toBe(false);
  });

  test("starts on a host whose temporary folder has a Windows path", () => {
    vi.stubEnv("TMPDIR", "C:\\Users\\ann\\Temp");
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(simulated(new Volume({ visible: [], folders: [] })).readdirSync("/tmp")).toEqual([]);
  });

  test("shows nothing of the temporary folder but the project", () => {
    expect(simulated(new Volume({ visible: [], folders: [] })).readdirSync(tmpdir())).toEqual([]);
  });

  test("shows a program that is in the temporary folder", () => {
    const volume = new Volume({ visible: [], folders: [] });
    volume.reveal(`${scratch}/server.js`);
    expect(simulated(volume).existsSync(scratch)).toBe(true);
  });

  test("is out of reach of the functions that are not simulated", () => {
    const fs = simulated();
    expect(() => fs.watch(".")).toThrow("refused fs.watch");
    expect(() => fs.promises.statfs(".")).toThrow("refused fs.promises.statfs");
    const shared = Object.keys(fs).filter(
      (it) => typeof fs[it] === "function" && fs[it] === realFs[it],
    );
    expect(shared.sort()).toEqual(["Dirent", "Stats", "_toUnixTimestamp"]);
  });
});

describe("a power loss", () => {
  /** Every content that /data/f has after a power loss, over many seeds. */
  function outcomes(program) {
    const seen = new Set();
    for (let seed = 0; seed < 80; seed++) {
      const volume = new Volume({ visible: [], folders: ["/data"] });
      const events = [];
      const fs = simulated(volume, { later: (_, run) => events.push(run) });
      const sync = (name) => fs.fsyncSync(fs.openSync(name, "r"));
      program({ fs, sync, step: () => events.shift()() });
      volume.losePower(seed);
      expect(volume.unsyncedCount).toBe(0);
      seen.add(fs.existsSync("/data/f") ? fs.readFileSync("/data/f", "utf8") : "missing");
    }
    return [...seen].sort();
  }

  test("keeps synced contents and a prefix of the rest, which may end inside a write", () => {
    const seen = outcomes(({ fs }) => {
      fs.writeFileSync("/data/f", "a", { flush: true });
      fs.appendFileSync("/data/f", "bc");
      fs.appendFileSync("/data/f", "d");
    });
    expect(seen).toEqual(["a", "ab", "abc", "abcd"]);
  });

  test("can remove a file that was never synced, or empty one that was overwritten", () => {
    expect(outcomes(({ fs }) => fs.writeFileSync("/data/f", "a"))).toEqual(["", "a", "missing"]);
    const seen = outcomes(({ fs }) => {
      fs.writeFileSync("/data/f", "old", { flag: "as" });
      fs.writeFileSync("/data/f", "n");
    });
    expect(seen).toEqual(["", "n", "old"]);
  });

  test.each([
    { syncsFile: false, syncsFolder: true, expected: ["", "n"] },
    { syncsFile: true, syncsFolder: false, expected: ["n", "o"] },
    { syncsFile: true, syncsFolder: true, expected: ["n"] },
  ])("after a rename: %o", ({ syncsFile, syncsFolder, expected }) => {
    const seen = outcomes(({ fs, sync }) => {
      fs.writeFileSync("/data/f", "o", { flush: true });
      fs.writeFileSync("/data/next", "n", { flush: syncsFile });
      fs.renameSync("/data/next", "/data/f");
      if (syncsFolder) sync("/data");
    });
    expect(seen).toEqual(expected);
  });

  test("can lose a write that was made while a sync was in progress", () => {
    const seen = outcomes(({ fs, step }) => {
      const fd = fs.openSync("/data/f", "a");
      fs.writeSync(fd, "a");
      fs.fsync(fd, () => {});
      step();
      fs.writeSync(fd, "b");
      step();
    });
    expect(seen).toEqual(["a", "ab"]);
  });
});

test("a full disk refuses growth, and has already truncated a file that is overwritten", async () => {
  const volume = new Volume({ visible: [], folders: ["/data"] });
  const fs = simulated(volume);
  fs.writeFileSync("/data/f", "old");
  volume.isFull = true;
  fs.writeFileSync("/data/f", "new", { flag: "r+" });
  await expect(fs.promises.writeFile("/data/f", "x")).rejects.toMatchObject({
    code: "ENOSPC",
    message: "ENOSPC: no space left on device, write",
  });
  expect(fs.readFileSync("/data/f", "utf8")).toBe("");
  expect(volume.wipe()).toEqual({ files: ["/data/f"] });
  expect(fs.readdirSync("/data")).toEqual([]);
});
