import { firstIndexWhere } from "../../../core/values/binary-search.ts";
import type { Columns } from "./columns.ts";
import type { RegisterHistory } from "./register-history.ts";

/** The writes of each session to each key, in program order. All lists are stored in one flat array. */
export class SessionWrites {
  readonly #sessionCount: number;
  /** The offset of each list. A list ends where the next one starts. */
  readonly #start: Int32Array;
  readonly #ids: Int32Array;
  readonly #places: Int32Array;

  constructor({ keys, ops, sessions }: RegisterHistory, { key, place, writes }: Columns) {
    this.#sessionCount = sessions.length;
    this.#start = new Int32Array(keys.length * sessions.length + 1);
    this.#ids = new Int32Array(ops.length);
    this.#places = new Int32Array(ops.length);
    for (const [session, ids] of sessions.entries())
      for (const id of ids)
        if (writes[id] === 1) this.#add(this.listOf(key[id] as number, session) + 1, 1);
    for (let list = 1; list < this.#start.length; list++)
      this.#add(list, this.#start[list - 1] as number);
    const ends = this.#start.slice();
    for (const [session, ids] of sessions.entries())
      for (const id of ids) {
        if (writes[id] !== 1) continue;
        const list = this.listOf(key[id] as number, session);
        const at = ends[list] as number;
        ends[list] = at + 1;
        this.#ids[at] = id;
        this.#places[at] = place[id] as number;
      }
  }

  get listCount(): number {
    return this.#start.length - 1;
  }

  listOf(key: number, session: number): number {
    return key * this.#sessionCount + session;
  }

  /** The last write of a list among the first `count` operations of its session, or -1. */
  lastAmong(list: number, count: number): number {
    const start = this.#start[list] as number;
    const end = this.#start[list + 1] as number;
    const next = firstIndexWhere(start, end, (at) => (this.#places[at] as number) >= count);
    return next === start ? -1 : (this.#ids[next - 1] as number);
  }

  /** The first write of a list, other than `except`, that satisfies the monotonic predicate `after`, or -1. */
  firstThat(list: number, after: (write: number) => boolean, except: number): number {
    const end = this.#start[list + 1] as number;
    const start = this.#start[list] as number;
    let low = firstIndexWhere(start, end, (at) => after(this.#ids[at] as number));
    if (low < end && this.#ids[low] === except) low++;
    return low < end ? (this.#ids[low] as number) : -1;
  }

  some(list: number, holds: (write: number) => boolean): boolean {
    const end = this.#start[list + 1] as number;
    for (let at = this.#start[list] as number; at < end; at++)
      if (holds(this.#ids[at] as number)) return true;
    return false;
  }

  #add(list: number, count: number): void {
    this.#start[list] = (this.#start[list] as number) + count;
  }
}
