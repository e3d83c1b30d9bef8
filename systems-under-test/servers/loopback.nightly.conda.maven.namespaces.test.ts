import { beforeAll } from "vitest";
import { installVersion } from "../../harness/software/software.ts";
import { SYSTEMS } from "../registry.ts";
import { describeLoopback } from "./loopback.contract.ts";

const VERSIONS = Object.entries({
  cassandra: "5.0.9",
  consul: "1.7.3",
  kafka: "4.4.0",
  mongodb: "7.0.34",
  mysql: "8.4",
  opensearch: "2.19.6",
  seaweedfs: "4.18",
});
const INSTALL_TIMEOUT_MS = 1_800_000;

beforeAll(async () => {
  const progress = { onProgress: () => {}, signal: new AbortController().signal };
  for (const [name, version] of VERSIONS)
    await installVersion(name, SYSTEMS.find((it) => it.name === name).nodes, version, progress);
}, INSTALL_TIMEOUT_MS);

describeLoopback(VERSIONS.map(([system, version]) => ({ system, settings: { version } })));
