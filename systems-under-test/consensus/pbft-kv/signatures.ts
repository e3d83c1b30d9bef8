import type { NodeId } from "../../../harness/core/ids.ts";
import { deriveSeed } from "../../../harness/core/random.ts";
import { canonicalJson, type Json } from "../../../harness/core/values/json.ts";

/** Caches digests by object. This is safe because messages are never modified after they are sent. */
const known = new WeakMap<object, number>();

/** A hash of the value's canonical JSON. */
export function digestOf(value: object): number {
  const digest = known.get(value) ?? deriveSeed(0, "digest", canonicalJson(value as Json));
  known.set(value, digest);
  return digest;
}

/**
 * A simulated signature. Any node could compute this hash, but the Byzantine node only signs as itself. Real
 * cryptography would dominate the run time without testing anything more.
 */
export function signatureOf(node: NodeId, ...content: readonly number[]): number {
  return deriveSeed(0, "key", node, ...content);
}

/** Each node's signature. */
export type Signatures = Readonly<Record<NodeId, number>>;

/** The number of `nodes` with a valid signature for `content`. */
export function signedBy(
  nodes: readonly NodeId[],
  signatures: Signatures,
  ...content: readonly number[]
): number {
  return nodes.filter((node) => signatures[node] === signatureOf(node, ...content)).length;
}
