import { assertNever } from "../../harness/core/assert.ts";
import { logUniform, type Random, random } from "../../harness/core/random.ts";
import { type Dataset, type MicroOp, type PlacedRow, ROWS_PER_GROUP } from "./dataset.ts";

/** The rows and groups that clients favor. */
export const FOCUSES = ["new", "hot", "any"] as const;

/** Updates lead, as in most applications. There are more deletes than reuses, so some ids stay deleted. */
const WEIGHTS = { update: 6, insert: 3, select: 3, delete: 2, read: 1, move: 1, reuse: 1 } as const;
type Step = keyof typeof WEIGHTS;
const STEPS = Object.entries(WEIGHTS).flatMap(([it, n]) => new Array<Step>(n).fill(it as Step));

const HOT = { count: 3, transactions: 32 } as const;
const MOST_IN_BULK = 300;

/** Draws the next transactions for a dataset. No two of them write the same version. */
export class TransactionDraw {
  readonly #dataset: Dataset;
  readonly #focus: (typeof FOCUSES)[number];
  readonly #stream: Random;
  #insertCount: number;
  #version: number;

  constructor(dataset: Dataset, focus: (typeof FOCUSES)[number], stream: Random) {
    this.#dataset = dataset;
    this.#focus = focus;
    this.#stream = stream;
    this.#insertCount = dataset.insertCount;
    this.#version = dataset.transactionCount + 1;
  }

  /** Each step has its own row or group. */
  mixed(length: number): readonly MicroOp[] {
    const steps = Array.from({ length }, () => this.#step(this.#stream.pick(STEPS)));
    return [...new Map(steps.map((it) => [String(it[0]?.[1]), it])).values()].flat();
  }

  /** The client makes a long pause in a transaction that ends by repeating its first read. */
  long(length: number): readonly MicroOp[] {
    const read = select(this.#group());
    return [read, ...this.mixed(length), read];
  }

  bulk(): readonly MicroOp[] {
    const { bulk, tableCount } = this.#dataset;
    if (bulk.length > 0) return bulk.map((id) => ["delete", id]);
    const table = this.#stream.below(tableCount);
    const length = logUniform(this.#stream, ROWS_PER_GROUP, MOST_IN_BULK);
    return Array.from({ length }, () => this.#insert(this.#inTable(this.#newestGroup(), table)));
  }

  /** Each transaction reads the same group, and then inserts or deletes its own row there. */
  checkThenAct(count: number): readonly (readonly MicroOp[])[] {
    const { groups, rows } = this.#dataset.preloaded;
    const group = this.#group();
    const deletes = group < groups && this.#stream.chance(1, 2);
    return Array.from({ length: count }, (_, n) => {
      const id = group + n * groups;
      const act: MicroOp = deletes && id < rows ? ["delete", id] : this.#insert(group);
      this.#version++;
      return [select(group), act];
    });
  }

  /** A read before a write shows the checker which version the write replaced. */
  #step(step: Step): readonly MicroOp[] {
    if (step === "select") return [select(this.#group())];
    const row = this.#row();
    if (step === "insert" || row === undefined) return [this.#insert(this.#group())];
    const read: MicroOp = ["r", row.id, null];
    switch (step) {
      case "read":
        return [read];
      case "update":
        return [read, ["w", row.id, [row.group, this.#version]]];
      case "move":
        return [read, ["w", row.id, [this.#inTable(this.#group(), row.id), this.#version]]];
      case "delete":
        return [read, ["delete", row.id]];
      case "reuse": {
        const [id] = this.#dataset.reusable;
        if (id === undefined) return [read];
        return [["insert", id, [this.#inTable(this.#group(), id), this.#version]]];
      }
      default:
        return assertNever(step);
    }
  }

  #insert(group: number): MicroOp {
    const { preloaded, tableCount } = this.#dataset;
    const id = this.#inTable(preloaded.rows + tableCount * ++this.#insertCount, group);
    return ["insert", id, [group, this.#version]];
  }

  /** The more rows clients have inserted, the less they touch the preloaded ones, of which some should stay as they are. */
  #row(): PlacedRow | undefined {
    const { newest, preloaded } = this.#dataset;
    const id = this.#below(preloaded.rows + 4 * this.#insertCount);
    if (this.#focus !== "new" && id < preloaded.rows) return { id, group: id % preloaded.groups };
    return newest[this.#below(newest.length)];
  }

  #group(): number {
    const newest = this.#newestGroup();
    if (this.#focus !== "new") return this.#below(newest + 1);
    return Math.max(0, newest - this.#stream.below(HOT.count));
  }

  /** Inserts add groups, so that predicate reads stay small. */
  #newestGroup(): number {
    return this.#dataset.preloaded.groups - 1 + Math.floor(this.#insertCount / ROWS_PER_GROUP);
  }

  #below(limit: number): number {
    const turn = Math.floor(this.#dataset.transactionCount / HOT.transactions);
    const stream =
      this.#focus === "hot" ? random(turn, "hot", this.#stream.below(HOT.count)) : this.#stream;
    // Rounding keeps the hot choices the same while the dataset grows.
    const rounded = this.#focus === "hot" ? 2 ** Math.floor(Math.log2(limit)) : limit;
    return stream.below(Math.max(1, rounded));
  }

  /** The id or group near `number` that is in the same table as `other`. */
  #inTable(number: number, other: number): number {
    const { tableCount } = this.#dataset;
    return number - (number % tableCount) + (other % tableCount);
  }
}

function select(group: number): MicroOp {
  return ["rp", ["group", group], null];
}
