import { assert } from "../../core/assert.ts";
import {
  agentBinds,
  type CodeListener,
  type CodeTable,
  coverageOf,
  focusOn,
  JvmAgent,
  KIND,
  type RunCode,
  type Stalls,
  tableOfBinary,
  withoutAgent,
} from "../code/code.ts";
import { outside } from "../nodejs/sim-process.ts";
import type { Channel } from "./channel.ts";
import type { HostCommand } from "./placement.ts";
import { QUESTIONS, type Report, words } from "./protocol.ts";
import { runsJvm } from "./stepped-roles.ts";

const NOTHING = Buffer.alloc(0);
const DECISIONS = { pass: 0, again: -1 } as const;
/** The tools of a start script and the machine's libraries have no line tables, and nothing is lost by that. */
const SYSTEM_FILE = /^(\/usr)?\/(s?bin|lib\w*)\//;

/** Ties the breakpoints and the JVM agent of one stepper to the code sites of its run. */
export class NodeCode {
  readonly stalls: Stalls | null;
  /** What the node needs in its view. */
  readonly binds: readonly (readonly [string, string])[];
  readonly #run: RunCode;
  readonly #listener: CodeListener;
  readonly #mayPark: boolean;
  readonly #runsJvm: boolean;
  #agent: JvmAgent | null = null;
  /** The stepper counts these from 1. */
  readonly #tables: { readonly table: CodeTable; readonly covered: Uint8Array | null }[] = [];

  constructor(run: RunCode, machine: Parameters<RunCode["listenerOf"]>[0], command: HostCommand) {
    const listener = run.listenerOf(machine);
    this.#run = run;
    this.#listener = listener;
    this.stalls = listener.stalls;
    // In that mode, Go can move a goroutine's stack at the end of a system call.
    this.#mayPark = !command.env.GODEBUG?.includes("gcstoptheworld");
    this.#runsJvm = runsJvm(command);
    this.binds = this.#runsJvm && run.plan.agent ? agentBinds() : [];
  }

  /** @param root where this process finds the node's root folder. */
  attach(channel: Channel, root: string): void {
    channel.post({ command: "useSites" });
    if (this.binds.length > 0) this.#agent = outside(() => new JvmAgent(this.#listener, root));
    channel.onQuestion = ({ data, id }) => {
      const question = QUESTIONS[id];
      if (question === "arrival") return this.#onArrival(data);
      if (question === "agent") return outside(() => this.#onAgent(data));
      return outside(() => this.#onFile(channel, root, data.toString(), question === "library"));
    };
  }

  onSiteRan({ data, id }: Report): void {
    const covered = this.#tables[id - 1]?.covered;
    if (covered) covered[data.readUInt32LE()] = 1;
  }

  close(): void {
    this.#agent?.close();
    this.#agent = null;
  }

  #onAgent(data: Buffer): Buffer {
    const from = { process: data.readUInt32LE(0), isBackground: data.readUInt32LE(4) !== 0 };
    return this.#agent?.answer(data.subarray(8), from) ?? NOTHING;
  }

  #onFile(channel: Channel, root: string, path: string, isLibrary: boolean): Buffer {
    if (!this.#agent && path.endsWith("/bin/java"))
      this.#listener.onNoSites(withoutAgent(this.#runsJvm));
    const table = tableOfBinary(root + path);
    if ("why" in table) {
      const isExpected = isLibrary
        ? !path.startsWith("/faultline/project/")
        : SYSTEM_FILE.test(path);
      if (table.why === "unreadable" || !isExpected) this.#listener.onNoSites(table);
      return NOTHING;
    }
    const covered = coverageOf(table, root + path);
    const known = this.#tables.findIndex((it) => it.table.digest === table.digest);
    const id = known === -1 ? this.#tables.push({ table, covered }) : known + 1;
    const arm = (sites: readonly number[]): void =>
      channel.post({ command: "armSites", id, data: bytesOf(Uint32Array.from(sites)) });
    this.#listener.onLoaded({ table, arm });
    if (covered === null && !this.#listener.mayArm) return NOTHING;
    const go = this.#mayPark ? table.parking : null;
    const parking = [go?.enter, go?.exit, go?.inPreempt, go?.frameBytes, go?.locksOffset];
    const header = words(id, table.kinds.length, ...parking.map((it) => it ?? 0));
    return Buffer.concat([header, bytesOf(table.offsets), this.#unseenOf(table, covered)]);
  }

  #unseenOf(table: CodeTable, covered: Uint8Array | null): Uint8Array {
    const { kinds } = table;
    const unseen = new Uint8Array(kinds.length);
    const isInFocus = focusOn(table, this.#run.plan.focus);
    for (let site = 0; covered && site < kinds.length; site++)
      if (!covered[site] && (kinds[site] as number) & KIND.line && isInFocus(site))
        unseen[site] = 1;
    return unseen;
  }

  #onArrival(data: Buffer): Buffer {
    const [id = 0, site = 0, isGoroutine, isBackground] = [0, 4, 8, 12].map((at) =>
      data.readUInt32LE(at),
    );
    const table = this.#tables[id - 1]?.table;
    assert(table !== undefined, "the stepper has only the tables that it was given");
    const decision = this.#listener.onArmedSite(table, site, {
      unit: isGoroutine ? "goroutine" : "thread",
      isBackground: Boolean(isBackground),
    });
    return words(typeof decision === "number" ? decision : DECISIONS[decision]);
  }
}

function bytesOf({ buffer, byteLength, byteOffset }: Uint32Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}
