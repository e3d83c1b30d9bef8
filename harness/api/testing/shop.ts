import { fileURLToPath } from "node:url";
import type { Workload } from "../../../workloads/workload.ts";
import {
  type DefinedSystem,
  defineSystem,
  httpClient,
  type MockServiceOptions,
  mockService,
} from "../definitions.ts";

const PROGRAM = fileURLToPath(new URL("../fixtures/shop/shop.mjs", import.meta.url));

interface ShopOptions {
  readonly bug?: string;
  readonly jobMs?: number;
  /** The address that the shop calls. Default: that of the mock's role. */
  readonly payments?: string;
  readonly mock?: MockServiceOptions;
}

/** The shop of `fixtures/shop`, with a mock of its payment provider. */
export function shop(
  workload: Workload,
  { bug = "", jobMs = 10, mock, payments }: ShopOptions = {},
): DefinedSystem {
  return defineSystem({
    name: "shop",
    roles: {
      payments: mockService({ host: "pay.example", idempotencyHeader: "Idempotency-Key", ...mock }),
      api: {
        command: ["node", PROGRAM],
        dependsOn: ["payments"],
        dataFolder: "/data",
        env: ({ dataFolder, port, roles }) => ({
          BUG: bug,
          DATA: dataFolder,
          JOB_MS: String(jobMs),
          PAYMENTS: payments ?? `http://${roles.payments[0].host}:${roles.payments[0].port}`,
          PORT: String(port),
        }),
        client: httpClient({
          submit: (id) => ({ path: "/orders", json: { id } }),
          done: () => ({ path: "/done" }),
          abandoned: () => ({ path: "/abandoned" }),
          stock: (item, capacity) => ({ path: "/stock", json: { item, capacity } }),
          reserve: (item) => ({ path: "/reserve", json: { item } }),
        }),
      },
    },
    workloads: [workload],
  });
}
