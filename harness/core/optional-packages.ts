import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { errorCodeOf, UsageError } from "./errors.ts";
import { isAtLeast } from "./values/version-order.ts";

/**
 * The oldest version of each optional package that Faultline works with. package.json accepts any version, because a
 * range there would make `npm install` fail in projects that never use the package with Faultline.
 */
const VERSIONS: Readonly<Record<string, readonly [oldest: string, before?: string]>> = {
  // The simulator depends on Emscripten's internals in this build.
  "@electric-sql/pglite": ["0.6.4", "0.7"],
  "@nats-io/jetstream": ["3.0.0"],
  "@nats-io/kv": ["3.0.0"],
  "@nats-io/transport-node": ["3.0.0"],
  "@opentelemetry/api": ["1.9.0"],
  "@opentelemetry/exporter-metrics-otlp-http": ["0.200.0"],
  "@opentelemetry/exporter-trace-otlp-http": ["0.200.0"],
  "@opentelemetry/resources": ["2.0.0"],
  "@opentelemetry/sdk-metrics": ["2.0.0"],
  "@platformatic/kafka": ["1.35.0"],
  amqplib: ["0.10.3"],
  bullmq: ["5.0.0"],
  "cassandra-driver": ["4.6.4"],
  ioredis: ["5.0.0"],
  mongodb: ["6.0.0"],
  mysql2: ["3.0.0"],
  nats: ["2.15.1"],
  pg: ["8.0.3"],
};

/**
 * Loads optional npm packages, such as a server's client library or the telemetry SDK. Few users need them, so they are
 * not installed with Faultline.
 * @throws UsageError with the command that installs a missing package, or a version that works.
 */
export async function assertPackages(
  what: string,
  packages: readonly string[] = [],
): Promise<void> {
  for (const name of packages) {
    const problem = versionProblem(name);
    if (problem !== null) {
      throw new UsageError(`${what} ${problem}`, {
        hint: `Install a version that works in the same project as Faultline: npm install ${name}@${rangeToInstall(name) ?? "latest"}`,
      });
    }
    if (await isMissingPackage(name))
      throw new UsageError(`${what} needs the package ${name}, which is not installed`, {
        hint: `Install it in the same project as Faultline: npm install ${packages.map(installSpecOf).join(" ")}`,
      });
  }
}

/** The argument of `npm install` for a version that works. */
export function installSpecOf(name: string): string {
  const range = rangeToInstall(name);
  return range === null ? name : `${name}@${range}`;
}

function rangeToInstall(name: string): string | null {
  // Version 7 cannot connect to MongoDB 4.2.
  if (name === "mongodb") return "6";
  // Later versions, or their dependencies, need Node.js 22.
  if (name.startsWith("@nats-io/")) return "~3.3.1";
  const [oldest, before] = VERSIONS[name] ?? [];
  // Version 2 of the Kafka client needs Node.js 22.
  return before !== undefined || name === "@platformatic/kafka" ? `~${oldest}` : null;
}

/** Loads a package. @throws whatever an installed package throws while it loads. */
export async function isMissingPackage(name: string): Promise<boolean> {
  try {
    await import(name);
    return false;
  } catch (cause) {
    if (errorCodeOf(cause) === "ERR_MODULE_NOT_FOUND") return true;
    throw cause;
  }
}

/** Completes a sentence such as "redis ...". Null if the version works, or if the package is not installed. */
export function versionProblem(name: string, version = installedVersion(name)): string | null {
  const [oldest, before] = VERSIONS[name] ?? [];
  if (oldest === undefined || version === null) return null;
  const isBefore = (other: string) => !isAtLeast(version.replace(/[-+].*/, ""), other);
  if (!isBefore(oldest) && (before === undefined || isBefore(before))) return null;
  const range = `${oldest} or newer${before === undefined ? "" : `, and older than ${before}`}`;
  return `needs ${name} ${range}, but ${name} ${version} is installed`;
}

/** Reads the manifest from disk, because many packages do not export it, and an old one may fail to load. */
export function installedVersion(name: string): string | null {
  const manifest = createRequire(import.meta.url)
    .resolve.paths(name)
    ?.map((folder) => join(folder, name, "package.json"))
    .find(existsSync);
  return manifest ? (JSON.parse(readFileSync(manifest, "utf8")).version ?? null) : null;
}
