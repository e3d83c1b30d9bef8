// Logs with the methods of a server's client, which take the request and return the fields of the reply.

import type { Json } from "../../../core/values/json.ts";
import { Store } from "./store.ts";

type Offsets = Readonly<Record<string, number>>;

export class Logs extends Store {
  logs: Record<string, readonly Json[]> = {};
  committed: Offsets = {};

  send({ key, msg }: { key: string; msg: Json }) {
    this.logs[key] = [...(this.logs[key] ?? []), msg];
    return { offset: this.logs[key].length - 1 };
  }
  poll({ offsets }: { offsets: Offsets }) {
    const from = (key: string) => this.logs[key]?.map((msg, at) => [at, msg]).slice(offsets[key]);
    return { msgs: Object.fromEntries(Object.keys(offsets).map((key) => [key, from(key) ?? []])) };
  }
  commit_offsets({ offsets }: { offsets: Offsets }) {
    this.committed = highest(this.committed, offsets);
  }
  list_committed_offsets() {
    return { offsets: this.committed };
  }
}

interface Entry {
  readonly msg: Json;
  readonly transaction: string | null;
}

/** The member that joined last gets all partitions. */
export class GroupLogs extends Store {
  logs: Record<string, readonly Entry[]> = {};
  outcomes: Record<string, boolean> = {};
  members: string[] = [];
  committed: Offsets = {};

  produce({ key, msg, transaction }: Entry & { key: string }) {
    this.logs[key] = [...(this.logs[key] ?? []), { msg, transaction }];
    return { offset: this.logs[key].length - 1 };
  }
  end_transaction({ commit, transaction }: { commit: boolean; transaction: string }) {
    this.outcomes[transaction] = commit;
    return { committed: commit };
  }
  fetch({ key, offset }: { key: string; offset: number | null }) {
    const log = this.logs[key] ?? [];
    const outcomeOf = (it: Entry) => it.transaction === null || this.outcomes[it.transaction];
    const open = log.findIndex((it) => outcomeOf(it) === undefined);
    const from = offset ?? 0;
    const next = Math.max(from, open < 0 ? log.length : open);
    const msgs = log.flatMap((it, at) =>
      at >= from && at < next && outcomeOf(it) ? [[at, it.msg]] : [],
    );
    return { from, next, msgs, end: open < 0 };
  }
  heartbeat(request: { member: string; generation: number; keys: string[]; offsets: Offsets }) {
    const { generation, keys, member, offsets } = request;
    if (!this.members.includes(member)) this.members.push(member);
    const committed = generation === this.members.length;
    if (committed) this.committed = highest(this.committed, offsets);
    const own = this.members.at(-1) === member ? keys : [];
    const assigned = Object.fromEntries(own.map((key) => [key, this.committed[key] ?? null]));
    return { generation: this.members.length, committed, assigned };
  }
}

function highest(old: Offsets, given: Offsets): Offsets {
  const raised = Object.entries(given).map(([key, at]) => [key, Math.max(at, old[key] ?? 0)]);
  return { ...old, ...Object.fromEntries(raised) };
}
