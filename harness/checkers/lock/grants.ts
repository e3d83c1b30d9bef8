import { lineOf, type Op } from "../../core/history/op.ts";
import type { SkippedOperations } from "../../core/history/skipped.ts";
import { wrongLine } from "../../core/history/wrong-line.ts";
import { pairsOf, wholeNumberOf, wordOf } from "../../core/values/exact.ts";
import { canonicalJson, type Json, jsonEqual } from "../../core/values/json.ts";

/** The token and lease of a successful acquire. */
export interface Grant {
  readonly token: bigint | null;
  /** Infinity: the lock has no lease. Null: it has a lease of unknown length. */
  readonly leaseMs: number | null;
}

/* Field names are compared in lower case and without punctuation. The first name that is present wins. */
const TOKEN_NAMES = [
  ...["fencingtoken", "fencetoken", "fence", "fencing", "token", "locktoken"],
  ...["epoch", "revision", "zxid", "sequencer", "sequence", "seq"],
];
const LEASE_NAMES = ["leasems", "ttlms"];
const LOCK_NAMES = ["lock", "lockname", "key", "resource"];
const ABOUT_A_LEASE = /lease|ttl|expir/;
const ABOUT_A_CLIENT = /^(?:client|process|owner|holder|node|thread|session|uid)(?:id)?$/;

/** @throws UsageError if the token or the lease has an unusable value. */
export function grantOf(acquire: Op, granted: Op, ignored: SkippedOperations): Grant {
  return { token: tokenOf(acquire, granted, ignored), leaseMs: leaseOf(acquire, granted) };
}

/** The `key` of the operation, or a field of its value that names the lock. */
export function lockOf({ key, value }: Op): Json | undefined {
  if (key !== undefined) return key;
  const fields = fieldsOf(value);
  return fields.get(LOCK_NAMES.find((name) => fields.has(name)) ?? "");
}

/** The value that an acquire was invoked with, if it could name the lock as well as the client or the token. Otherwise null. */
export function bareValueOf({ key, process, value }: Op, granted: Op): Json {
  const isExplained = key !== undefined || value === process || pairsOf(value) !== null;
  return isExplained || fieldsOf(granted.value).has("client") ? null : value;
}

/** The fields of a map by normalized name. Any other value has none. */
export function fieldsOf(value: Json): ReadonlyMap<string, Json> {
  const normalized = (name: Json) => String(name).toLowerCase().replace(/[\W_]/g, "");
  return new Map(pairsOf(value)?.map(([name, field]) => [normalized(name), field]));
}

function tokenOf(acquire: Op, granted: Op, ignored: SkippedOperations): bigint | null {
  const { value } = granted;
  if (pairsOf(value) === null) {
    // A repeated integer may be a token: see `bareValueOf`.
    if (jsonEqual(value, acquire.value)) return wholeNumberOf(bareValueOf(acquire, granted));
    return value === true ? null : tokenIn(value, granted, ignored);
  }
  const fields = fieldsOf(value);
  const name = TOKEN_NAMES.find((each) => fields.has(each));
  if (name !== undefined) {
    const token = tokenIn(fields.get(name) ?? null, granted, ignored);
    // Hazelcast's fence 0 means that there is none.
    return name === "fence" && token === 0n ? null : token;
  }
  const requested = fieldsOf(acquire.value);
  for (const [other, field] of fields) {
    const isKnown = ABOUT_A_LEASE.test(other) || ABOUT_A_CLIENT.test(other);
    if (isKnown || LOCK_NAMES.includes(other) || requested.has(other)) continue;
    if (wholeNumberOf(field) === null) continue;
    const why = "it may be a fencing token; if it is, rename it to 'token'";
    ignored.add({ what: `field '${other}' of an acquire`, why, mayHide: true }, lineOf(granted));
  }
  return null;
}

function tokenIn(value: Json, granted: Op, ignored: SkippedOperations): bigint | null {
  if (value === null) return null;
  const token =
    typeof value === "string" && /^-?\d+$/.test(value) ? BigInt(value) : wholeNumberOf(value);
  if (token !== null) return token;
  if (typeof value !== "string")
    throw wrongLine(
      granted,
      `cannot read a fencing token from ${canonicalJson(granted.value).slice(0, 100)}`,
      'An acquire returns nothing, an integer token, or a map such as {"token":7,"leaseMs":2000}.',
    );
  if (wordOf(value) !== "ok") {
    const why = "only integer tokens can be checked for their order";
    ignored.add({ what: "token that is not a number", why, mayHide: false }, lineOf(granted));
  }
  return null;
}

function leaseOf(acquire: Op, granted: Op): number | null {
  let isMentioned = false;
  for (const op of [granted, acquire])
    for (const [name, field] of fieldsOf(op.value)) {
      if (field === null || !ABOUT_A_LEASE.test(name)) continue;
      isMentioned = true;
      if (!LEASE_NAMES.includes(name)) continue;
      if (typeof field === "number" && field >= 0) return field;
      const hint = 'Give the lease as a number of milliseconds, such as {"leaseMs":2000}.';
      throw wrongLine(op, `the lease of an acquire is ${canonicalJson(field)}`, hint);
    }
  return isMentioned ? null : Number.POSITIVE_INFINITY;
}
