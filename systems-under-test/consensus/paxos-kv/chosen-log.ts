import type { Body } from "../../../harness/node/message.ts";
import type { DiskContents, Env } from "../../../harness/node/program.ts";
import { KeyValueStore } from "../../kit/building-blocks/key-value/key-value-store.ts";
import { readRecords } from "../../kit/read-records.ts";
import type { PaxosBug } from "./bugs.ts";
import { type Command, commandSchema } from "./messages.ts";

const FILE = "chosen";

/**
 * The Paxos learner: the gap-free log of chosen commands, and the store built from it. Its file is not synced, because
 * entries lost in a crash are learned again from the votes.
 */
export class ChosenLog {
  readonly store = new KeyValueStore();
  readonly #env: Env;
  readonly #bugs: ReadonlySet<PaxosBug>;
  readonly #onApplied: (command: Command, reply: Body) => void;
  readonly #commands: Command[] = [];
  /** Chosen commands that follow a gap in the log. */
  readonly #ahead = new Map<number, Command>();

  constructor(
    env: Env,
    bugs: ReadonlySet<PaxosBug>,
    onApplied: (command: Command, reply: Body) => void,
  ) {
    this.#env = env;
    this.#bugs = bugs;
    this.#onApplied = onApplied;
  }

  /** @throws HarnessError if a record on disk is invalid. */
  recover(recovered: DiskContents): void {
    for (const command of readRecords("paxos-kv", recovered, FILE, commandSchema)) {
      this.#commands.push(command);
      this.#apply(command);
    }
  }

  /** The first slot whose chosen command is unknown. */
  get next(): number {
    return this.#commands.length + 1;
  }

  isKnown(slot: number): boolean {
    return slot < this.next || this.#ahead.has(slot);
  }

  at(slot: number): Command | undefined {
    return this.#commands[slot - 1];
  }

  /** Up to `limit` commands, starting at `slot`. */
  from(slot: number, limit = Number.POSITIVE_INFINITY): readonly Command[] {
    return this.#commands.slice(slot - 1, slot - 1 + limit);
  }

  /** Records the commands chosen for consecutive slots, starting at `first`. */
  learn(first: number, commands: readonly Command[]): void {
    for (const [at, command] of commands.entries())
      if (!this.isKnown(first + at)) this.#ahead.set(first + at, command);
    for (let next = this.#ahead.get(this.next); next; next = this.#ahead.get(this.next)) {
      this.#ahead.delete(this.next);
      this.#commands.push(next);
      this.#env.disk.append(FILE, next);
      const reply = this.#apply(next);
      if (reply !== null) this.#onApplied(next, reply);
    }
  }

  #apply(command: Command): Body | null {
    if (command.op === "noop") return null;
    if (this.#bugs.has("duplicate-execution")) return this.store.applyAgain(command);
    return this.store.apply(command);
  }
}
