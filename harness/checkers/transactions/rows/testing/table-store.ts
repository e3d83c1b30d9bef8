import { History } from "../../../../core/history/history.ts";
import type { Op, OpType } from "../../../../core/history/op.ts";
import { random } from "../../../../core/random.ts";
import type { Json } from "../../../../core/values/json.ts";

type Rows = Map<number, readonly [number, number]>;
type Step = readonly [f: string, subject: Json, value: Json];
export type StoreLevel =
  | "strict-serializable"
  | "strong-snapshot-isolation"
  | "strong-read-committed";

const [CLIENTS, PRELOADED, GROUPS, ACTIVE_IDS] = [8, 12, 4, 24];

/** The history of a correct SQL table with reused ids, rows that change their group, and one unknown outcome in ten. */
export function tableHistory(seed: number, level: StoreLevel, count: number): History {
  const rng = random(seed, "table");
  const ops: Op[] = [];
  const record = (process: number, type: OpType, f: string, value: Json) =>
    ops.push({ index: ops.length, time: ops.length, process, type, f, key: "t", value });
  const rows: Rows = new Map(Array.from({ length: PRELOADED }, (_, id) => [id, [id % GROUPS, 0]]));
  const writtenAt = new Map<Json, number>();
  let [version, left] = [0, count];
  const step = (): Step => {
    const f = rng.pick(["r", "rp", "rp", "w", "insert", "delete"]);
    const id = Math.floor((count - left) / 20) + rng.below(ACTIVE_IDS);
    if (f === "rp") return [f, ["group", rng.below(GROUPS)], null];
    return [f, id, f === "r" || f === "delete" ? null : [rng.below(GROUPS), ++version]];
  };
  function* client(first: number) {
    for (let process = first; left-- > 0; ) {
      const requests = Array.from({ length: rng.between(1, 3) }, step);
      record(process, "invoke", "txn", requests);
      yield;
      const [view, startedAt] = [new Map(rows), ops.length];
      const replies = requests.map((request) => execute(view, request));
      const written = replies.flatMap(([f, id]) => (f === "r" || f === "rp" ? [] : [id as number]));
      if (level !== "strict-serializable") yield;
      const conflicts =
        level !== "strong-read-committed" &&
        written.some((id) => (writtenAt.get(id) ?? 0) >= startedAt);
      const isUnknown = rng.chance(1, 10);
      const commits =
        !conflicts && replies.every(([f]) => f !== "exists") && !(isUnknown && rng.chance(1, 2));
      for (const id of commits ? written : []) {
        const row = view.get(id);
        if (row === undefined) rows.delete(id);
        else rows.set(id, row);
        writtenAt.set(id, ops.length);
      }
      yield;
      record(
        process,
        isUnknown ? "info" : commits ? "ok" : "fail",
        "txn",
        commits && !isUnknown ? replies : requests,
      );
      if (isUnknown) process += CLIENTS;
    }
  }
  for (const type of ["invoke", "ok"] as const)
    record(0, type, "preload", { rows: PRELOADED, groups: GROUPS });
  const clients = Array.from({ length: CLIENTS }, (_, at) => client(at + 1));
  while (clients.length > 0) {
    const at = rng.below(clients.length);
    if (clients[at]?.next().done) clients.splice(at, 1);
  }
  const missing = Array.from({ length: PRELOADED }, (_, id) => [id, id]).filter(
    (_, id) => !rows.has(id),
  );
  record(0, "invoke", "compare", { index: true, final: true });
  record(0, "ok", "compare", {
    index: true,
    final: true,
    missing,
    rows: [...rows].filter(([, row]) => row[1] > 0),
  });
  return new History(ops);
}

function execute(rows: Rows, [f, subject, value]: Step): Step {
  const id = subject as number;
  if (f === "rp")
    return [f, subject, [...rows].filter(([, [group]]) => group === (subject as Json[])[1])];
  if (f === "r" || (f !== "insert" && !rows.has(id))) return ["r", id, rows.get(id) ?? null];
  if (f === "insert" && rows.has(id)) return ["exists", id, null];
  if (f === "delete") rows.delete(id);
  else rows.set(id, value as [number, number]);
  return [f, id, value];
}
