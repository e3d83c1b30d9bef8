import { z } from "zod";
import type { Json } from "../../../harness/core/values/json.ts";
import { applied, type Key, type Write } from "../../kit/building-blocks/transaction-operations.ts";

/** A committed transaction. `number` is its position in the commit order, starting at 1. */
export interface Commit {
  readonly number: number;
  readonly session: string;
  readonly writes: readonly Write[];
  /** The numbers of the commits that it read from. */
  readonly readFrom: readonly number[];
  /** The last commit number in the transaction's view. */
  readonly sawUpTo: number;
}

/** The commits visible to a transaction: all up to `upTo`, except those in `hidden`. */
export interface View {
  readonly upTo: number;
  readonly hidden: ReadonlySet<number>;
}

/** A key's value as of a commit. A key that was never written has commit number 0. */
export interface Version {
  readonly commit: number;
  readonly value: Json;
}

const NEVER_WRITTEN: Version = { commit: 0, value: null };

/** All commits in order, with every version of every key. */
export class Committed {
  readonly #commits: Commit[] = [];
  readonly #versions = new Map<Key, Version[]>();
  /** For each session, the commit up to which it has seen everything. */
  readonly #seenBy = new Map<string, number>();

  get count(): number {
    return this.#commits.length;
  }

  /** A view of all commits so far. */
  get everything(): View {
    return { upTo: this.count, hidden: new Set() };
  }

  add(commit: Commit): void {
    const { number, session, sawUpTo, writes } = commit;
    this.#commits.push(commit);
    for (const key of new Set(writes.map((write) => write.key))) {
      const own = writes.filter((write) => write.key === key);
      const versions = this.#versions.get(key) ?? [];
      versions.push({ commit: number, value: applied(this.latest(key).value, own) });
      this.#versions.set(key, versions);
    }
    const seen = writes.length > 0 ? number : sawUpTo;
    this.#seenBy.set(session, Math.max(seen, this.seenBy(session)));
  }

  at(number: number): Commit {
    return this.#commits[number - 1] as Commit;
  }

  latest(key: Key): Version {
    return this.#versions.get(key)?.at(-1) ?? NEVER_WRITTEN;
  }

  read(key: Key, { hidden, upTo }: View): Version {
    const versions = this.#versions.get(key) ?? [];
    return (
      versions.findLast(({ commit }) => commit <= upTo && !hidden.has(commit)) ?? NEVER_WRITTEN
    );
  }

  /** The commit up to which this session has seen everything. */
  seenBy(session: string): number {
    return this.#seenBy.get(session) ?? 0;
  }
}

const writeSchema = z.object({
  kind: z.enum(["append", "w"]),
  key: z.string(),
  name: z.json(),
  value: z.json(),
});

/** A record on disk: either the start of a request's transaction or a commit. */
export const recordSchema = z.union([
  z.object({ begun: z.string() }),
  z.object({
    number: z.number().int().positive(),
    session: z.string(),
    writes: z.array(writeSchema).readonly(),
    readFrom: z.array(z.number()).readonly(),
    sawUpTo: z.number(),
  }),
]);
