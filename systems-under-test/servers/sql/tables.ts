import { deriveSeed } from "../../../harness/core/random.ts";
import { integer } from "../../../harness/system/settings.ts";
import type { Settings } from "../../../harness/system/system.ts";

/** The name that statements use for the table of their key. */
const TABLE = "faultline_kv";

/** In one small table, all keys share a page, and locks on that page hide races between its rows. */
export const TABLES_SETTING = {
  tables: {
    ...integer(1, "the number of tables over which the keys are spread", { most: 256 }),
    stress: ["32"],
  },
};

export function forEachTable(statement: string, { tables = "1" }: Settings): readonly string[] {
  return Array.from({ length: Number(tables) }, (_, n) => forTable(statement, n));
}

export function forTableOf(key: string, statement: string, { tables = "1" }: Settings): string {
  return forTable(statement, deriveSeed(0, key) % Number(tables));
}

function forTable(statement: string, n: number): string {
  return n === 0 ? statement : statement.replaceAll(TABLE, `${TABLE}_${n}`);
}
