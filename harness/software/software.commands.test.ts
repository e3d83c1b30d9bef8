import { spawnSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import {
  cacheFolderOf,
  environmentOf,
  findInstallation,
  homeWithVersions,
  imageAt,
  installVersion,
  tagOf,
} from "./software.ts";

/** Has 1.2.3 of every package, and hangs on version 7. */
const MICROMAMBA = `mkdir -p "$4/bin" "$4/conda-meta"
case "$8" in
  *=1*) : >"$4/conda-meta/\${8%=*}-1.2.3-h0.json" ;;
  *=7) : >"$HOME/started"; exec sleep 600 ;;
  *) echo "nothing provides $8" >&2; exit 1 ;;
esac`;
const GO = `case "$1" in
  get) [ "\${2#*@}" = v2.0 ] || { echo "no matching versions" >&2; exit 1; } ;;
  list) echo main v2.0.5 ;;
  build) mkdir -p "\${4%/*}"; echo "$GOOS/$GOARCH" >"$4" ;;
esac`;
const STORE = { condaPackage: "store" };

let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "faultline-software-"));
  vi.stubEnv("HOME", home);
  vi.stubEnv("PATH", home);
  tool("micromamba", MICROMAMBA);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

const scriptOf = (body) => `#!/bin/sh\nPATH=/usr/bin:/bin\necho "$*" >>"$HOME/calls"\n${body}\n`;
const tool = (name, body) => writeFileSync(join(home, name), scriptOf(body), { mode: 0o755 });
const calls = () => readFileSync(join(home, "calls"), "utf8").trim().split("\n");
const installs = () => readdirSync(join(home, ".cache/faultline/installs"));
const install = (software, version, signal = new AbortController().signal) =>
  installVersion("store", software, version, { onProgress() {}, signal });

test("tutorial: a prefix installs an exact version, which a command then finds in PATH", async () => {
  expect(findInstallation(STORE, "1.2")).toBeNull();
  await install(STORE, "1.2");
  const found = findInstallation(STORE, "1.2");
  expect(found.version).toBe("1.2.3");
  expect(environmentOf(found, "/bin")).toEqual({ PATH: `${found.folder}/bin:/bin` });
  expect(findInstallation({ condaPackage: "store=1.2.3" })).toEqual(found);
  expect(findInstallation(STORE)).toBeNull();
});

test("a prefix selects the newest complete version, also among the folders of earlier releases", () => {
  for (const version of ["3.4.9", "3.4.16", "3.40.0"])
    mkdirSync(join(cacheFolderOf("store", version), "bin"), { recursive: true });
  mkdirSync(cacheFolderOf("store", "3.4.20"));
  expect(findInstallation(STORE, "3.4").version).toBe("3.4.16");
  expect(findInstallation(STORE, "v3.4.9").version).toBe("3.4.9");
  expect(findInstallation(STORE, "3.4.1")).toBeNull();
});

test("installing a prefix gets a newer match, or keeps the installed one", async () => {
  for (const version of ["1.0.0", "9.0.0"])
    mkdirSync(join(cacheFolderOf("store", version), "bin"), { recursive: true });
  for (const version of ["1", "9", "1.2.3"]) await install(STORE, version);
  expect(["1", "9"].map((it) => findInstallation(STORE, it).version)).toEqual(["1.2.3", "9.0.0"]);
  expect(calls()).toHaveLength(2);
});

test("tries each source, and gives all reasons if none has the version", async () => {
  tool("go", GO);
  const both = { ...STORE, goModule: "example.com/store/v2" };
  await expect(install(both, "9.9")).rejects.toThrow(
    /no matching versions.*nothing provides store=9.9/s,
  );
  expect(installs()).toEqual([]);
  await install(both, "1");
  await install(both, "2.0");
  expect(findInstallation(both, "1").version).toBe("1.2.3");
  expect(readdirSync(join(findInstallation(both, "2.0.5").folder, "bin"))).toEqual(["store"]);
});

test("an unfinished install is never visible, and an interrupt removes it", async () => {
  const interrupt = new AbortController();
  const installing = install(STORE, "7", interrupt.signal);
  await vi.waitUntil(() => readdirSync(home).includes("started"), 60_000);
  expect(findInstallation(STORE, "7")).toBeNull();
  interrupt.abort();
  await expect(installing).rejects.toThrow();
  expect(installs()).toEqual([]);
});

test("the next install removes what a killed one left, but no install that may be in progress", async () => {
  await install({ condaPackage: "first" }, "1");
  const here = installs()[0].split("-")[3];
  const deadPid = spawnSync("/bin/sh").pid;
  const unfinished = (pid, host, hours) => {
    const time = new Date(Date.now() - hours * 3_600_000);
    const name = `${time.getTime()}-${pid}-0-${host}-micromamba`;
    mkdirSync(join(home, ".cache/faultline/installs", name));
    utimesSync(join(home, ".cache/faultline/installs", name), time, time);
    return name;
  };
  const kept = [unfinished(process.pid, here, 2), unfinished(deadPid, "elsewhere", 0.5)];
  const dead = [unfinished(deadPid, here, 0), unfinished(deadPid, "elsewhere", 1_000)];
  await install(STORE, "1");
  expect([...kept, ...dead].filter((it) => installs().includes(it))).toEqual(kept);
});

test("concurrent installs of a version download it once", async () => {
  await Promise.all([install(STORE, "1"), install(STORE, "1.2")]);
  expect([calls().length, installs().length]).toEqual([1, 1]);
});

test("installs a missing tool first", async () => {
  tool("packaged-go", GO);
  tool("micromamba", `${MICROMAMBA}\ncp "$HOME/packaged-go" "$4/bin/go"`);
  const software = { goModule: "example.com/store" };
  await install(software, "2.0");
  expect(findInstallation(software, "2").version).toBe("2.0.5");
});

test("Maven's jars are in CLASSPATH, and are not shared with other lists of artifacts", async () => {
  tool("java", "");
  tool("mvn", 'cd "$(dirname "$2")"; mkdir lib; touch lib/store-api-3.9.0.jar lib/store-3.9.6.jar');
  const software = {
    mavenArtifacts: ["org.example:store:3.9", "org.example:log:1.0", "org.example:net"],
  };
  await install(software, "3.9");
  const { env, folder, version } = findInstallation(software);
  expect([version, env]).toEqual(["3.9.6", { CLASSPATH: `${folder}/lib/*` }]);
  const pom = readFileSync(join(folder, "pom.xml"), "utf8");
  expect(pom).toContain("log</artifactId><version>1.0<");
  expect(pom).toContain("net</artifactId><version>[3.9,3.9.999999]<");
  expect(findInstallation({ mavenArtifacts: ["org.example:store:3.9"] })).toBeNull();
});

const OTHER = process.arch === "x64" ? "linux/arm64" : "linux/amd64";
const installForOther = (software, version) =>
  installVersion(
    "store",
    software,
    version,
    { onProgress() {}, signal: new AbortController().signal },
    OTHER,
  );

test("Go builds for a daemon's platform, and this machine never uses that build", async () => {
  tool("go", GO);
  const software = { goModule: "example.com/store" };
  await installForOther(software, "2.0");
  expect(readFileSync(`${findInstallation(software, "2", OTHER).folder}/bin/store`, "utf8")).toBe(
    `${OTHER}\n`,
  );
  expect(findInstallation(software, "2")).toBeNull();
});

test("conda's archives for another platform are downloaded, and left for the image to unpack", async () => {
  const FETCH = [{ name: "store", version: "1.2.3", url: "file:///%s/store.conda" }];
  tool(
    "micromamba",
    `mkdir -p "$4/bin" "$4/archives"; printf '${JSON.stringify({ actions: { FETCH } })}' $CONDA_SUBDIR`,
  );
  tool("curl", "");
  await installForOther(STORE, "1");
  const { folder, setup } = findInstallation(STORE, "1.2.3", OTHER);
  expect(calls().at(-1)).toContain(OTHER === "linux/arm64" ? "/linux-aarch64/" : "/linux-64/");
  expect(readFileSync(setup.at(-1), "utf8")).toContain(`${folder}/archives/store.conda`);
  expect(findInstallation(STORE, "1")).toBeNull();
});

test.each(["echo 'openjdk version \"21\"' >&2", "exit 1"])(
  "installs and prefers a suitable Java if `java` does: %s",
  async (java) => {
    tool("java", java);
    tool("packaged-java", "echo 'openjdk version \"10.0.2\"'");
    tool("micromamba", 'mkdir -p "$4/bin" "$4/conda-meta"; cp "$HOME/packaged-java" "$4/bin/java"');
    tool("mvn", 'mkdir "$(dirname "$2")/lib"');
    const software = {
      mavenArtifacts: ["org.example:store:1.0.0"],
      javaVersions: { from: 10, before: 11 },
    };
    await install(software, "1.0.0");
    expect(environmentOf(findInstallation(software), "/bin").PATH).toMatch(/openjdk\/bin:\/bin$/);
  },
);

test("a Maven prefix skips prereleases", async () => {
  tool("java", "");
  tool(
    "mvn",
    `cd "$(dirname "$2")"; mkdir lib; grep -qF '[5,5.1-alpha)' pom.xml && v=5.0.9; touch lib/store-\${v:-5.1-rc1}.jar`,
  );
  const software = { mavenArtifacts: ["org.example:store:5"] };
  await install(software, "5");
  expect(findInstallation(software).version).toBe("5.0.9");
});

test("a version of an image is a tag, which is pulled if there is no other source", async () => {
  expect(imageAt("registry.example:5000/store", "7")).toBe("registry.example:5000/store:7");
  expect(imageAt("store:1@sha256:ab", "7")).toBe("store:7");
  expect(["host:5000/store", "host:5000/store:1.2"].map(tagOf)).toEqual([undefined, "1.2"]);
  tool("docker", '[ "$1" = pull ]');
  await expect(install({ ...STORE, image: "store:1" }, "2")).rejects.toThrow("nothing provides");
  await install({ image: "store:1" }, "2");
  expect(calls().at(-1)).toBe("pull store:2");
});

test("a container finds a build for its platform as its own", () => {
  mkdirSync(join(cacheFolderOf("linux_riscv64.store", "1.2.3"), "bin"), { recursive: true });
  const built = findInstallation(STORE, "1", "linux/riscv64");
  vi.stubEnv("HOME", homeWithVersions("image", [built], "linux/riscv64"));
  expect(findInstallation(STORE, "1")?.folder).toBe(built.folder);
});
