import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import path from "node:path";
import { messageOf } from "../../harness/core/errors.ts";
import { connectDaemon } from "../../harness/drivers/docker/daemon.ts";
import { localBase } from "../../harness/drivers/docker/images/base-image.ts";
import {
  CLUSTER_PROGRAMS,
  whyNoKubernetes,
} from "../../harness/drivers/kubernetes/testing/programs.ts";
import { whyNoDisks } from "../../harness/history/testing/small-disk.ts";
import { installedAgent } from "../../harness/simulator/code/jvm/installation.ts";
import { cacheFolderOf, isProgramHere } from "../../harness/software/software.ts";

/** A prerequisite of some tests, beyond Node.js and the npm packages. */
interface TestKind {
  readonly needs: string;
  /** Maps each required program to the Debian packages that provide it. `a|b` accepts either program. */
  readonly programs: Readonly<Record<string, string>>;
  /** Returns why the prerequisite is unavailable, or null. Default: checks that the programs are installed. */
  readonly whyNot?: () => Promise<string | null> | string | null;
  /** The prerequisite cannot be installed, so it is allowed to be missing even in CI. */
  readonly mayBeMissing?: boolean;
}

/** Debian provides neither micromamba nor conda, but GitHub's machines have conda. */
const MAY_LACK_CONDA = process.env.GITHUB_ACTIONS === undefined;

/**
 * The kinds of tests that `npm run test:all` runs and `npm test` does not. A file's name lists its kinds:
 * `nodes.docker.test.ts`, or `pages.docker.browser.test.ts` if it needs both. Kinds whose prerequisites are missing are
 * skipped and reported at the end. With FAULTLINE_MUST_RUN=all, a missing prerequisite is an error.
 */
export const TEST_KINDS: Readonly<Record<string, TestKind>> = {
  live: { needs: "real processes running in real time", programs: {} },
  seeds: { needs: "time for many simulated runs or random cases", programs: {} },
  commands: {
    needs: "time for many commands, whose results do not depend on timing",
    programs: {},
  },
  unsynced: {
    needs: "a machine on which no other test syncs all disks, as Galera does",
    programs: {},
  },
  docker: {
    needs: "a Docker daemon",
    programs: { dockerd: "docker.io", iptables: "iptables", mmdebstrap: "mmdebstrap" },
    whyNot: whyNoContainers,
  },
  compose: {
    needs: "Docker Compose",
    programs: { "/usr/libexec/docker/cli-plugins/docker-compose|docker-compose": "docker-compose" },
  },
  kubernetes: {
    needs: "root, Docker, and the programs of a Kubernetes cluster",
    programs: CLUSTER_PROGRAMS,
    whyNot: async () => whyNoKubernetes() ?? (await whyNoContainers()),
    mayBeMissing: MAY_LACK_CONDA,
  },
  manual: {
    needs: "more time than CI has",
    programs: {},
    whyNot: () => (process.env.FAULTLINE_MANUAL ? null : "FAULTLINE_MANUAL is not set"),
    mayBeMissing: true,
  },
  nightly: {
    needs: "the time of a nightly run",
    programs: {},
    whyNot: () => (process.env.FAULTLINE_NIGHTLY ? null : "run `npm run test:nightly`"),
    mayBeMissing: true,
  },
  stacks: {
    needs: "the packages of the services in tools/fixtures/stacks",
    programs: {},
    whyNot: () => (process.env.FAULTLINE_STACKS ? null : "run `npm run test:stacks`"),
    mayBeMissing: true,
  },
  namespaces: {
    needs: "root, a C compiler and the Linux networking tools",
    programs: { ip: "iproute2", iptables: "iptables", gcc: "gcc libc6-dev" },
    whyNot: () => (process.getuid?.() === 0 ? programMissing("ip", "iptables", "gcc") : "no root"),
  },
  servers: {
    needs: "third-party servers",
    programs: {
      etcd: "etcd-server",
      etcdctl: "etcd-client",
      "redis-server": "redis-server",
      "nats-server": "nats-server",
      "/usr/lib/postgresql": "postgresql",
      patroni: "patroni python3-etcd",
      "/usr/lib/rabbitmq/bin/rabbitmq-server": "rabbitmq-server",
      memcached: "memcached",
      mariadbd: "mariadb-server",
      "/usr/share/java/zookeeper.jar": "zookeeper",
    },
  },
  conda: {
    needs: "Valkey from conda-forge",
    programs: {},
    whyNot: () =>
      existsSync(cacheFolderOf("valkey-server", "9.1.0"))
        ? null
        : "no Valkey: install it with `npx faultline doctor valkey-cluster --fix`",
    mayBeMissing: MAY_LACK_CONDA,
  },
  maven: {
    needs: "Java, and Maven to download a server",
    programs: { java: "default-jre-headless", mvn: "maven" },
  },
  jvm: {
    needs: "a JDK, and the JVM agent",
    programs: { javac: "default-jdk-headless", mvn: "maven" },
    whyNot: () =>
      installedAgent() && isProgramHere("javac")
        ? null
        : "no javac, or no JVM agent: install it with `npx faultline doctor zookeeper --fix`",
  },
  go: { needs: "Go, to build the tutorial's store", programs: { go: "golang-go" } },
  compilers: {
    needs: "the compilers of Java, Rust and C++",
    programs: { javac: "default-jdk-headless", rustc: "rustc", "g++": "g++" },
  },
  sdks: {
    needs: "Go and pip, to download the Antithesis SDKs",
    programs: { go: "golang-go", pip3: "python3-pip", gcc: "gcc libc6-dev", curl: "curl" },
  },
  browser: {
    needs: "Chromium",
    programs: { "chromium-headless-shell|chromium": "chromium-headless-shell" },
  },
  redis: {
    needs: "a Redis server and a C compiler",
    programs: { "redis-server": "redis-server", gcc: "gcc libc6-dev" },
  },
  stepper: {
    needs: "Linux on x86-64 or arm64, user namespaces and a C compiler",
    programs: { gcc: "gcc libc6-dev", addr2line: "binutils", "/usr/bin/python3": "python3" },
    whyNot: () => programMissing("gcc", "addr2line", "/usr/bin/python3") ?? whyNoUserNamespaces(),
  },
  lcov: { needs: "genhtml", programs: { genhtml: "lcov" } },
  gdb: { needs: "gdb", programs: { gdb: "gdb" } },
  disks: { needs: "small in-memory disks that tests can fill", programs: {}, whyNot: whyNoDisks },
  programs: {
    needs: "small Maelstrom programs with typical beginner habits",
    programs: { python3: "python3" },
    whyNot: () =>
      existsSync("../shared/programs")
        ? programMissing("python3")
        : "../shared/programs does not exist",
    mayBeMissing: true,
  },
  histories: {
    needs: "histories recorded by other projects",
    programs: {},
    whyNot: () => (existsSync("../shared/histories") ? null : "../shared/histories does not exist"),
    mayBeMissing: true,
  },
};

const REAL_TIME = ["live", "docker", "compose", "kubernetes", "namespaces", "maven", "programs"];
const NODE_ONLY = ["seeds", "commands", "histories", "nightly"];

/**
 * The vitest projects after `fast`, in the order in which they run. A file belongs to the last project that has one of
 * its kinds. The first two keep the cores busy, and give the same results under any load. The others wait in real time.
 */
export const PROJECTS: Readonly<Record<string, readonly string[]>> = {
  slow: NODE_ONLY,
  equipped: Object.keys(TEST_KINDS).filter(
    (kind) => ![...NODE_ONLY, ...REAL_TIME, "unsynced"].includes(kind),
  ),
  live: REAL_TIME,
  unsynced: ["unsynced"],
};

/** Container tests need both a Docker daemon and a base image. */
async function whyNoContainers(): Promise<string | null> {
  try {
    const base = await localBase(await connectDaemon());
    return base === null ? "no base image: create one with `npx faultline doctor --fix`" : null;
  } catch (thrown) {
    return messageOf(thrown);
  }
}

function whyNoUserNamespaces(): string | null {
  if (process.platform !== "linux" || !["x64", "arm64"].includes(process.arch))
    return "another platform";
  const { status } = spawnSync("unshare", ["--map-root-user", "--mount", "true"]);
  return status === 0 ? null : "no user namespaces";
}

/** Names the first of these programs that is missing, or returns null. */
function programMissing(...programs: readonly string[]): string | null {
  const missing = programs.find((program) => !isOneHere(program));
  return missing === undefined ? null : `no ${missing} in PATH`;
}

/** The kinds in a file's name: `docker` and `browser` for `pages.docker.browser.test.ts`. */
export function kindsOf(file: string): readonly string[] {
  return path
    .basename(file)
    .replace(/\.test\.tsx?$/, "")
    .split(".")
    .slice(1);
}

/** Returns the glob that matches all test files of a kind. */
export function filesOf(kind: string): string {
  return `**/*.${kind}.{test,*.test}.{ts,tsx}`;
}

/** The kinds that cannot be tested here, with the reason. */
export async function missingKinds(among: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const missing = new Map<string, string>();
  for (const [kind, { programs, whyNot }] of Object.entries(TEST_KINDS)) {
    if (!among.includes(kind)) continue;
    const why = whyNot ? await whyNot() : programMissing(...Object.keys(programs));
    if (why !== null) missing.set(kind, why);
  }
  return missing;
}

/** Returns the Debian packages of all missing programs. */
export function missingPackages(): readonly string[] {
  const wanted = Object.values(TEST_KINDS).flatMap(({ programs }) => Object.entries(programs));
  return wanted.flatMap(([program, packages]) => (isOneHere(program) ? [] : packages.split(" ")));
}

function isOneHere(programs: string): boolean {
  return programs.split("|").some(isProgramHere);
}
