import type { NodeId } from "../../../harness/core/ids.ts";
import { errorReply } from "../../../harness/node/message.ts";
import type { Request } from "../../../harness/node/program.ts";
import { isNewer, type Members } from "./members.ts";
import type { Quorum } from "./node.ts";
import type { Replica } from "./replica.ts";
import type { MemberChange } from "./requests.ts";
import type { Rounds } from "./rounds.ts";

export const GOSSIP_TIMER = "gossip";
const GOSSIP_MS = 200;
/** The bug `handoff-loses-recent-writes` skips keys written within this time before a membership change. */
const LAST_WRITES_MS = 500;

interface Parts {
  readonly replica: Replica;
  readonly announcements: Rounds<null>;
  /** Called when the assignment of keys to nodes has changed. */
  readonly onChanged: () => void;
  /** When each key last changed in this incarnation. */
  readonly changedAtMs: ReadonlyMap<string, number>;
}

/**
 * The member list, which spreads by gossip; the latest change wins. There is no consensus, so nodes can briefly
 * disagree about a key's home nodes. Data is never discarded, and a node hands off keys that it no longer owns.
 */
export class Membership {
  readonly #quorum: Quorum;
  readonly #parts: Parts;

  constructor(quorum: Quorum, parts: Parts) {
    this.#quorum = quorum;
    this.#parts = parts;
  }

  start(): void {
    const { members } = this.#quorum.storage;
    if (members) {
      this.#quorum.placement.change(members.nodes);
      // A power loss may have kept the member list but lost the hints that the change created.
      this.#handOver(members.nodes);
    }
    this.#quorum.env.setTimer(GOSSIP_TIMER, GOSSIP_MS);
  }

  /** Gossips the member list to all peers, if it has ever changed. */
  onTimer(): void {
    const { env, storage } = this.#quorum;
    env.setTimer(GOSSIP_TIMER, GOSSIP_MS);
    const { members } = storage;
    if (members === null) return;
    storage.writes.whenDurable(() => {
      for (const peer of env.peers) env.send(peer, { type: "members", id: "gossip", members });
    });
  }

  /** Changes the membership and replies once a majority of the new members have synced it. Gossip does the rest. */
  begin(request: Request, { add, remove }: MemberChange): void {
    const { env, placement, storage } = this.#quorum;
    const unknownNode = [...add, ...remove].find(
      (id) => id !== env.self && !env.peers.includes(id),
    );
    const nodes = [...new Set([...placement.members, ...add])].filter((id) => !remove.includes(id));
    if (unknownNode !== undefined || nodes.length === 0) {
      const text =
        unknownNode === undefined
          ? "no member would be left"
          : `${unknownNode} is not a known node`;
      env.reply(request, errorReply(12, text));
      return;
    }
    const members: Members = { epoch: (storage.members?.epoch ?? 0) + 1, by: env.self, nodes };
    this.#adopt(members);
    storage.writes.whenDurable(() => this.#announce(request, members));
  }

  /** Adopts the list if it is newer, and calls `answer` once that is durable. */
  onMembers(members: Members, response: () => void): void {
    const { storage } = this.#quorum;
    if (storage.members === null || isNewer(members, storage.members)) this.#adopt(members);
    storage.writes.whenDurable(response);
  }

  #announce(request: Request, members: Members): void {
    const { env, settings } = this.#quorum;
    const { nodes } = members;
    const majority = Math.floor(nodes.length / 2) + 1;
    let count = 0;
    this.#parts.announcements.begin({
      targets: nodes,
      timeoutMs: settings.requestTimeoutMs,
      bodyFor: () => ({ type: "members", members }),
      onResponse: () => {
        if (++count === majority) env.reply(request, { type: "quorum.change_ok", members: nodes });
      },
      onEnd: (missing) => {
        if (count < majority)
          env.reply(request, errorReply(0, `${missing.join(", ")} did not respond in time`));
      },
    });
  }

  #adopt(members: Members): void {
    const { env, placement, storage, watched } = this.#quorum;
    const before = placement.members;
    storage.putMembers(members);
    placement.change(members.nodes);
    env.note("members", { epoch: members.epoch, nodes: members.nodes });
    this.#parts.onChanged();
    this.#handOver(before);
    watched.watcher?.onMembers();
  }

  /** For each stored key that this node no longer owns, creates a hint for each of the key's home nodes. */
  #handOver(before: readonly NodeId[]): void {
    const { bugs, env, placement, storage } = this.#quorum;
    const lastMs = env.clock.monotonic() - LAST_WRITES_MS;
    for (const [key, state] of storage.states) {
      if (placement.isHome(env.self, key)) continue;
      const isLast = (this.#parts.changedAtMs.get(key) ?? 0) > lastMs;
      if (bugs.has("handoff-loses-recent-writes") && isLast && before.includes(env.self)) continue;
      for (const home of placement.homesOf(key)) this.#parts.replica.keepHint(home, key, state);
    }
  }
}
