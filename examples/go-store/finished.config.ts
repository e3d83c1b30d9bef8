import { clientProgram, defineConfig, defineSystem } from "faultline";

const system = defineSystem({
  name: "store",
  count: 3,
  nodeCounts: [3, 4, 5],
  ports: { client: 8080, peer: 8081 },
  dataFolder: "/data",
  command: ({ name, host, port, nodes, dataFolder, settings, bugs }) => [
    "./bin/server",
    `--id=${name}`,
    `--listen=${host}:${port}`,
    `--peers=${nodes.map((node) => `${node.name}=${node.host}:${node.peerPort}`).join(",")}`,
    `--data=${dataFolder}`,
    `--election-ms=${settings.electionMs}`,
    `--snapshot-every=${settings.snapshotEvery}`,
    `--bugs=${bugs.join(",")}`,
  ],
  settings: {
    electionMs: { default: 1000, stress: [200] },
    snapshotEvery: { default: 10000, stress: [100] },
  },
  isLeader: async ({ url }) => (await post(`${url}/status`)) === "Leader",
  client: clientProgram({
    command: ({ url }) => ["./bin/client", url],
    methods: ["read", "write", "cas", "delete", "scan", "readReplica"],
  }),
  workloads: ["register", "ranges"],
  claims: ["linearizable"],
  administration: {
    transferLeadership: ({ url }) => post(`${url}/transfer`),
    maintenance: { snapshot: ({ url }) => post(`${url}/snapshot`) },
  },
  tolerates: [
    "partition",
    "packet",
    "kill",
    "pause",
    "power-loss",
    "leader-transfer",
    "maintenance",
  ],
  bugs: [
    { name: "stale-read", summary: "A leader serves reads without asking a quorum." },
    { name: "early-ack", summary: "A write is acknowledged before it is committed." },
    { name: "merged-snapshot", summary: "A snapshot is merged into the old state." },
  ],
});

async function post(url: string): Promise<unknown> {
  const response = await fetch(url, { method: "POST" });
  if (!response.ok) throw new Error(`${url}: ${response.status} ${await response.text()}`);
  return response.json();
}

export default defineConfig({ systems: [system] });
