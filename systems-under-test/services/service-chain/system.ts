import { defineSystem, type PlantedBug, type RoleDefinition } from "faultline";
import { checkSettings, guaranteeOf, SETTINGS } from "./settings.ts";
import { quotes, ShopClient } from "./workload.ts";

/** Heartbeats and health checks play no part in these bugs, and simulating them takes time. */
const STATIC = { discovery: "static", "health-checks": "off" };

const BUGS: readonly PlantedBug[] = [
  {
    name: "no-retry-budget",
    summary: "Every service retries without a budget, so the retries sustain the overload.",
    faults: [],
  },
  {
    name: "limit-counts-rejections",
    summary: "Rejected requests also take tokens, so the rate limit stays in debt after a burst.",
    settings: { ...STATIC, "rate-limit": "14" },
    faults: [],
  },
  {
    name: "stuck-half-open",
    summary: "A circuit breaker whose trial call fails never allows another trial.",
    settings: { ...STATIC, "circuit-breaker": "on" },
    faults: ["partition"],
  },
  {
    name: "bulkhead-leak",
    summary: "A failed call does not release its permit, until the bulkhead has none left.",
    settings: { ...STATIC, bulkhead: "4" },
    faults: ["partition"],
  },
  {
    name: "eject-forever",
    summary: "Health checks skip unhealthy instances, so an instance never becomes healthy again.",
    settings: { discovery: "static" },
    faults: ["kill"],
    faultTargets: { kill: ["inventory"] },
  },
  {
    name: "register-once",
    summary: "An instance does not register again after the registry has forgotten it.",
    settings: { "health-checks": "off" },
    faults: ["kill"],
    faultTargets: { kill: ["registry"] },
  },
];

type Name = "registry" | "inventory" | "orders" | "gateway";

/** A service whose workers each take `workMs` for a request, and then call the service `next`. */
function service(name: Name, workers: number, workMs: number, next?: Name): RoleDefinition<Name> {
  const urlOf = ({ host, port }: { host: string; port: number }): string =>
    `http://${host}:${port}`;
  return {
    command: ["node", "service.mjs"],
    port: 3000,
    dataFolder: "/data",
    dependsOn: [next ?? "registry"],
    env: (node) => ({
      HOST: node.host,
      PORT: `${node.port}`,
      DATA: node.dataFolder,
      SERVICE: name,
      URL: urlOf(node),
      WORKERS: `${workers}`,
      WORK_MS: `${workMs}`,
      REGISTRY: node.roles.registry.map(urlOf).join(),
      ...(next && { NEXT: next, NEXT_URLS: node.roles[next].map(urlOf).join(" ") }),
      SETTINGS: JSON.stringify(node.settings),
      BUGS: node.bugs.join(),
    }),
  };
}

export const serviceChain = defineSystem({
  name: "service-chain",
  summary: "Services that call each other, and whether they recover from a short overload",
  roles: {
    registry: { command: ["node", "registry.mjs"], port: 8500 },
    // The bottleneck: 25 calls per second. The usual load is 8, and the overload is 48.
    inventory: service("inventory", 1, 40),
    orders: { ...service("orders", 8, 0, "inventory"), count: 2 },
    gateway: { ...service("gateway", 8, 0, "orders"), client: ShopClient },
  },
  settings: SETTINGS,
  checkSettings,
  workloads: [quotes],
  runDefaults: { rate: 10, concurrency: "40" },
  overload: { factor: 6, duration: 1, recoveryTime: 4 },
  claims(settings) {
    const { assumptions, survivesPauses } = guaranteeOf(settings);
    const faults = ["partition", "kill", "terminate", "reset"] as const;
    return { models: [], assumptions, tolerates: survivesPauses ? [...faults, "pause"] : faults };
  },
  configurations: [
    {
      name: "retry budget",
      workload: "quotes",
      rationale: "Retries add at most a tenth to the load at each service, so the backlog drains.",
    },
    {
      name: "circuit breaker",
      settings: { "retry-budget": "off", "circuit-breaker": "on", bulkhead: "4" },
      workload: "quotes",
      rationale: "An open breaker stops all calls, so the backlog drains (Bronson et al., 2021).",
    },
    {
      name: "load shedding",
      settings: {
        "retry-budget": "off",
        "load-shedding-ms": "100",
        "rate-limit": "30",
        ...STATIC,
      },
      workload: "quotes",
      rationale: "No work is spent on a request whose caller has given up (Bronson et al., 2021).",
    },
  ],
  bugs: BUGS,
});
