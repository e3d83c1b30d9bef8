import { defineConfig, defineSystem, httpClient } from "faultline";

const system = defineSystem({
  name: "engine",
  count: 1,
  dataFolder: "/data",
  command: ({ host, port, dataFolder }) => [
    "./bin/server",
    `--listen=${host}:${port}`,
    `--data=${dataFolder}`,
    "--compact-every=20",
  ],
  client: httpClient({
    read: (key) => ({ path: `/${key}` }),
    write: (key, value) => ({ method: "PUT", path: `/${key}`, json: value }),
  }),
  workloads: ["sessions"],
  claims: ["linearizable"],
  tolerates: ["kill", "power-loss", "crash-point", "disk-error", "disk-full"],
});

export default defineConfig({ systems: [system] });
