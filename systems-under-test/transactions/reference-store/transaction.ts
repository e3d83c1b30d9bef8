import type { Json } from "../../../harness/core/values/json.ts";
import type { Request } from "../../../harness/node/program.ts";
import type { Key, Operation, Write } from "../../kit/building-blocks/transaction-operations.ts";
import type { View } from "./committed.ts";

/** A transaction in progress. */
export class Transaction {
  readonly number: number;
  readonly request: Request;
  readonly operations: readonly Operation[];
  readonly view: View;
  /** The results of the micro-operations so far. */
  readonly results: Json[] = [];
  readonly writes: Write[] = [];
  /** For each key read, the commit number of the version that was read. */
  readonly seen = new Map<Key, number>();
  /**
   * For each key read after this transaction wrote it, the commit number of the underlying version. Such a read reveals
   * the write's position, which must then hold: an append of 3 read as [1, 3] must not become [1, 2, 3].
   */
  readonly placed = new Map<Key, number>();

  constructor(number: number, request: Request, operations: readonly Operation[], view: View) {
    this.number = number;
    this.request = request;
    this.operations = operations;
    this.view = view;
  }

  /** The next micro-operation, or undefined if the transaction is ready to commit. */
  get next(): Operation | undefined {
    return this.operations[this.results.length];
  }

  writesTo(key: Key): readonly Write[] {
    return this.writes.filter((write) => write.key === key);
  }
}
