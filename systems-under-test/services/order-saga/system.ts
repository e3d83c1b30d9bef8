import { type DefinedSystem, defineSystem, type RoleDefinition } from "faultline";
import { BUGS } from "./bugs.ts";
import { SERVICES, type Service, ShopClient } from "./client.ts";
import { orders } from "./workload.ts";

export const orderSaga: DefinedSystem = defineSystem({
  name: "order-saga",
  summary:
    "a saga over order, stock, payment and shipping services, each with a transactional outbox",
  roles: {
    order: { ...roleOf("order"), client: ShopClient },
    stock: roleOf("stock"),
    payment: roleOf("payment"),
    shipping: roleOf("shipping"),
  },
  settings: {
    style: {
      default: "orchestration",
      values: ["orchestration", "choreography"],
      summary:
        "orchestration: the order service commands each step; choreography: each service reacts to events",
    },
    "timeout-ms": {
      default: 3_000,
      range: [1, 5_000],
      summary: "how long an order may be pending before it is canceled",
    },
    "commit-ms": {
      default: 25,
      range: [0, 200],
      summary: "how long a transaction waits for its group commit",
    },
  },
  workloads: [orders],
  claims: () => ({
    models: null,
    assumptions:
      "every order ends complete or fully compensated, if each service recovers with its disk",
  }),
  callTimeout: 2,
  runDefaults: { concurrency: "6", rate: 100, faultInterval: 1 },
  bugs: BUGS,
  configurations: [
    {
      name: "orchestration",
      settings: { "timeout-ms": "1000" },
      workload: orders.name,
      rationale: "Outboxes deliver every command, and idempotency keys apply each one once.",
    },
    {
      name: "choreography",
      settings: { style: "choreography", "timeout-ms": "1000" },
      workload: orders.name,
      rationale:
        "The order service alone decides the outcome, and every service receives a cancellation.",
    },
  ],
});

function roleOf(service: Service): RoleDefinition<Service> {
  return {
    command: ["node", `${service}.mjs`],
    port: 3_000,
    dataFolder: "/data",
    env: ({ bugs, dataFolder, host, port, roles, settings }) => ({
      SERVICE: service,
      HOST: host,
      PORT: String(port),
      DATA: dataFolder,
      URLS: JSON.stringify(
        Object.fromEntries(
          SERVICES.map((it) => [it, `http://${roles[it][0].host}:${roles[it][0].port}`]),
        ),
      ),
      STYLE: String(settings.style),
      TIMEOUT_MS: String(settings["timeout-ms"]),
      COMMIT_MS: String(settings["commit-ms"]),
      BUGS: bugs.join(),
    }),
  };
}
