import { defineConfig, defineSystem, httpClient } from "faultline";

const system = defineSystem({
  name: "cache",
  count: 1,
  command: ({ host, port }) => ["./bin/server", `${host}:${port}`],
  client: httpClient({
    read: (key) => ({ path: `/${key}` }),
    write: (key, value) => ({ method: "PUT", path: `/${key}`, json: value }),
  }),
  workloads: ["sessions"],
  claims: ["linearizable"],
  tolerates: ["pause"],
});

export default defineConfig({ systems: [system] });
