import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, expect, test } from "vitest";
import { installPacked } from "../../harness/cli/testing/install-packed.ts";
import { matchesVersion } from "../../harness/core/values/version-order.ts";

/** The ends of the ranges in docs/servers.md. A prefix follows new releases. Each source also runs in containers. */
const VERSIONS = [
  ["etcd", "3.4.3", "local"],
  ["etcd", "3.5.0", "local"],
  ["etcd", "3.7", "docker"],
  ["zookeeper", "3.8.0", "local"],
  ["zookeeper", "3.9", "docker"],
  ["nats", "2.10.0", "local"],
  // Later releases need Go 1.27.
  ["nats", "2.15.3", "local"],
  ["postgresql", "9.5.3", "local"],
  // This build lacks syncfs.
  ["postgresql", "15.3", "local"],
  ["postgresql", "18", "docker"],
  ["mysql", "5.7", "local"],
  ["mysql", "9", "local"],
  ["mongodb", "4.2.6", "local"],
  ["mongodb", "8", "local"],
  ["kafka", "3.9", "local"],
  ["kafka", "4", "local"],
  ["cassandra", "5.0.0", "local"],
  ["cassandra", "5.0", "local"],
  ["opensearch", "2.19", "local"],
];
const INSTALL_TIMEOUT_MS = 900_000;

// In a user's project, `doctor` also chooses the versions of the client libraries.
const project = mkdtempSync(join(tmpdir(), "faultline-versions-"));
beforeAll(() => installPacked(project), INSTALL_TIMEOUT_MS);
afterAll(() => rmSync(project, { recursive: true }));

const inProject = execa({
  cwd: project,
  preferLocal: true,
  env: { NODE_EXTRA_CA_CERTS: process.env.CERTIFICATES_FOR_NPM },
});

test.each(VERSIONS)(
  "%s %s installs, runs on %s and reports its version",
  async (server, version, driver) => {
    await inProject`faultline doctor ${server} --fix --server-version ${version}`;
    await inProject`faultline run ${server} --set version=${version} --on ${driver} --faults none --time-limit 5`;
    const plan = JSON.parse(readFileSync(join(project, "results/latest/plan.json"), "utf8"));
    expect(matchesVersion(plan.serverVersion, version), plan.serverVersion).toBe(true);
  },
  INSTALL_TIMEOUT_MS,
);
