import { closeSync, ftruncateSync, openSync, readSync, writeSync } from "node:fs";
import { coverageOf } from "../loaded-code.ts";
import type { CodeTable } from "../table.ts";

/** As in agent.c and FaultlineSites.java. */
const FILE = "/run/faultline/jvm-sites";
const RAN = 1;
const ARMED = 2;
/** The file is sparse. */
const MAX_SLOTS = 2 ** 25;

/** The slots of a table's sites. */
export interface Slots {
  readonly table: CodeTable;
  readonly first: number;
}

/**
 * A file with one byte, a *slot*, for each site. All JVMs of a node map it, so it outlasts a kill, and arming needs no
 * polling. The simulator writes only while the node's threads are stopped.
 */
export class SiteStates {
  readonly #file: number;
  readonly #placed: Slots[] = [];
  #used = 0;

  /** @param root where this process finds the node's root folder. */
  constructor(root: string) {
    this.#file = openSync(root + FILE, "wx+");
    ftruncateSync(this.#file, MAX_SLOTS);
  }

  find({ digest }: CodeTable): Slots | undefined {
    return this.#placed.find((it) => it.table.digest === digest);
  }

  /** Null if there is no room. */
  add(table: CodeTable): Slots | null {
    const slots = { table, first: this.#used };
    if (!this.#allocate(table.kinds.length)) return null;
    this.#used += table.kinds.length;
    this.#placed.push(slots);
    return slots;
  }

  around(slot: number): Slots | undefined {
    return this.#placed.findLast((it) => it.first <= slot);
  }

  arm({ first }: Slots, sites: readonly number[]): void {
    if (sites.length === 0) return;
    const lowest = sites.reduce((a, b) => Math.min(a, b));
    const states = this.#read(first + lowest, sites.reduce((a, b) => Math.max(a, b)) - lowest + 1);
    for (const site of sites) states[site - lowest] = (states[site - lowest] as number) | ARMED;
    writeSync(this.#file, states, 0, states.length, first + lowest);
  }

  /** Reports the coverage. */
  close(): void {
    for (const { first, table } of this.#placed) {
      const covered = coverageOf(table);
      if (covered === null) continue;
      this.#read(first, table.kinds.length).forEach((state, site) => {
        if (state & RAN) covered[site] = 1;
      });
    }
    closeSync(this.#file);
  }

  /** On a full file system, a JVM that touched a hole would get SIGBUS. */
  #allocate(count: number): boolean {
    try {
      return (
        this.#used + count <= MAX_SLOTS &&
        writeSync(this.#file, Buffer.alloc(count), 0, count, this.#used) === count
      );
    } catch {
      return false;
    }
  }

  #read(first: number, count: number): Buffer {
    const states = Buffer.alloc(count);
    readSync(this.#file, states, 0, count, first);
    return states;
  }
}
