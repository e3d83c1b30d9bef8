import type { Client, Session } from "../../harness/client/client.ts";
import { directRoute, perform, type Route } from "../../harness/client/exchange.ts";
import { type Completion, errorName } from "../../harness/core/history/op.ts";
import type { NodeId } from "../../harness/core/ids.ts";
import { random } from "../../harness/core/random.ts";
import { sleep } from "../../harness/core/time/waiting.ts";
import type { Json } from "../../harness/core/values/json.ts";
import { runningTest } from "../waiting.ts";
import type { WorkloadOptions } from "../workload.ts";

/** What the clients of a run share about one item. */
interface Item {
  /** Sent once and never retried: a late `stock` could refill an item that has been sold. */
  readonly stocked: Promise<Completion>;
  /** The requests that wait for each other. */
  burst: { missing: number; readonly full: AbortController; readonly start: Promise<void> } | null;
}

const LARGEST_BURST = 4;
const BURST_WAIT_MS = 200;

/** A run passes one options object to all its clients. */
const itemsOfRun = new WeakMap<WorkloadOptions, Map<Json, Item>>();

/** Stocks each item before its first reservation, and sends the reservations of an item in bursts. */
export function openReservationsClient(
  session: Session,
  home: NodeId,
  options: WorkloadOptions,
  capacity: number,
): Client {
  const route = directRoute(session, home, options.callTimeoutMs);
  const items = itemsOfRun.get(options) ?? new Map<Json, Item>();
  itemsOfRun.set(options, items);
  return {
    async invoke({ key = null, value }) {
      const item = items.get(key) ?? { stocked: stock(route, key, capacity), burst: null };
      items.set(key, item);
      const stocked = await item.stocked;
      if (stocked.type !== "ok" && errorName(stocked) !== "not-supported")
        return { ...stocked, type: "fail", node: home };
      const { id } = value as { readonly id: number };
      await joinBurst(item, id, options);
      return perform(route, {
        request: { type: "reserve", arguments: [key, id] },
        changesState: true,
        result: ({ value: granted }) =>
          typeof granted === "boolean" ? { id, granted } : undefined,
      });
    },
    close: () => session.close(),
  };
}

function stock(route: Route, item: Json, capacity: number): Promise<Completion> {
  const request = { type: "stock", arguments: [item, capacity] };
  return perform(route, { request, changesState: true });
}

/** Requests that follow the run's rate are too far apart to race. The sizes vary, so that some burst spans the last unit. */
function joinBurst(item: Item, id: number, options: WorkloadOptions): Promise<void> {
  if (item.burst === null) {
    const size = random(options.seed, "burst", id).between(2, LARGEST_BURST);
    const full = new AbortController();
    const start = sleep(runningTest(options).clock, BURST_WAIT_MS, full.signal).then(() => {
      item.burst = null;
    });
    item.burst = { missing: Math.min(size, options.concurrency), full, start };
  }
  const { burst } = item;
  if (--burst.missing === 0) burst.full.abort();
  return burst.start;
}
