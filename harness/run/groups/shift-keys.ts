import { isJsonArray, type Json } from "../../core/values/json.ts";
import { followedBy } from "../../generator/followed-by.ts";
import type { Generator } from "../../generator/generator.ts";

type Keyed = { readonly f?: string; readonly key?: Json; readonly value?: Json };

/** Adds `offset` to the keys of the operations. `g` still sees its own keys in their events. */
export function shiftKeys(offset: number, g: Generator): Generator {
  if (offset === 0) return g;
  const around = (rest: Generator): Generator => (rest === g ? self : shiftKeys(offset, rest));
  const self: Generator = {
    next(context) {
      const next = g.next(context);
      if (next.kind === "done") return next;
      if (next.kind !== "op" || next.op.kind !== "invoke")
        return followedBy(next, around(next.rest));
      return { ...next, op: shifted(next.op, offset), rest: around(next.rest) };
    },
    update: (context, event) => around(g.update(context, shifted(event, -offset))),
  };
  return self;
}

/** Shifts the key of an operation, or those of a transaction. A negative offset undoes that. */
export function shifted<Op extends Keyed>(op: Op, offset: number): Op {
  const { f, key, value = null } = op;
  if (key !== undefined) return { ...op, key: shiftedKey(key, offset) };
  if (f !== "txn" || !isJsonArray(value)) return op;
  const steps = value.map((it) =>
    isJsonArray(it) ? it.with(1, shiftedKey(it[1] ?? null, offset)) : it,
  );
  return { ...op, value: steps };
}

/** The last number in a text key is shifted. */
function shiftedKey(key: Json, offset: number): Json {
  if (typeof key === "number") return key + offset;
  return typeof key === "string"
    ? key.replace(/\d+(?=\D*$)/, (it) => String(Number(it) + offset))
    : key;
}
