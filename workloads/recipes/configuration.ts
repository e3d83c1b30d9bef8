import type { Client, Session } from "../../harness/client/client.ts";
import type { Completion } from "../../harness/core/history/op.ts";
import { type Random, random } from "../../harness/core/random.ts";
import type { Json } from "../../harness/core/values/json.ts";
import { clients, emit, emitEach, untilOk } from "../../harness/generator/index.ts";
import { settled } from "../final-reads/settled-reads.ts";
import type { Workload } from "../workload.ts";
import { configurationChecker } from "./configuration-checker.ts";
import { recipeClient, ZnodeClient } from "./znode-client.ts";

/** Written with every update. Its version is the version of the whole configuration. */
const READY = "/ready";
const PARTS = ["/part-1", "/part-2", "/part-3"];
/** The maximum number of attempts of a read during which the configuration keeps changing. */
const MAX_ATTEMPTS = 4;

export const configuration: Workload = {
  name: "configuration",
  aliases: [],
  summary:
    "a configuration in several znodes: reads are atomic and monotonic, and eventually agree",
  requests: ["get", "multi"],
  generator: ({ seed }) =>
    clients(
      emitEach((n) =>
        random(seed, "configuration", n).chance(1, 4)
          ? { f: "configure", value: n }
          : { f: "read", value: null },
      ),
    ),
  finalGenerator: () => settled(1, () => untilOk(emit({ f: "read", value: null }))),
  requiredOperations: (client, { concurrency }, attempt) => [
    { f: "configure", value: -1 - client - concurrency * attempt },
    { f: "read", value: null },
  ],
  openClient: (session, home, { callTimeoutMs, seed }) =>
    openConfigurationClient(session, home, callTimeoutMs, random(seed, "parts", session.id)),
  checkers: (claimed) => [configurationChecker(claimed)],
};

function openConfigurationClient(
  session: Session,
  home: string,
  timeoutMs: number,
  rng: Random,
): Client {
  const znodes = new ZnodeClient(session, home, timeoutMs);
  return recipeClient(
    session,
    home,
    (f) => f === "configure",
    ({ f, value }) => (f === "read" ? read(znodes) : configure(znodes, value, rng)),
  );
}

/** The `multi` is atomic and conditional on the version that was read, so the order of its parts must not matter. */
async function configure(znodes: ZnodeClient, data: Json, rng: Random): Promise<Completion> {
  const { refusal, reply } = await znodes.try({ type: "get", path: READY });
  const parts = PARTS.map((path) => ({ op: "write", path, data }));
  const ready =
    refusal === null
      ? { op: "set", path: READY, data, version: reply.version ?? null }
      : { op: "create", path: READY, data };
  const operations = rng.shuffle([...parts, ready]);
  const done = await znodes.try({ type: "multi", operations });
  return done.refusal === null ? { type: "ok" } : { type: "fail", error: done.refusal };
}

/**
 * ZooKeeper paper, section 2.3: a reader that watches the ready znode is notified of a new configuration before it sees
 * any part of it, and then starts over.
 */
async function read(znodes: ZnodeClient): Promise<Completion> {
  for (let tries = 0; tries < MAX_ATTEMPTS; tries++) {
    const ready = await znodes.try({ type: "get", path: READY, watch: true });
    // This read already reflects all earlier changes.
    znodes.changed.clear();
    if (ready.refusal !== null) return { type: "ok", value: null };
    const parts: Json[] = [];
    for (const path of PARTS)
      parts.push((await znodes.try({ type: "get", path })).reply.data ?? null);
    if (!znodes.changed.has(READY))
      return { type: "ok", value: { version: ready.reply.version ?? 0, parts } };
  }
  return { type: "fail", error: "the configuration changed during every attempt" };
}
