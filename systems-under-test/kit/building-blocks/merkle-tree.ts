import { z } from "zod";
import { assert } from "../../../harness/core/assert.ts";
import { deriveSeed } from "../../../harness/core/random.ts";
import { keyPosition, POSITION_COUNT } from "./key-position.ts";

const BRANCHING = 16;
const WORD = 0x1_0000_0000;

/** The hashes at one tree level below the parents that differed. Plain JSON. */
export type MerkleLevel = {
  /** 0 is the root. */
  readonly level: number;
  /** The indexes, one level up, of the nodes whose children are compared. Empty for the root. */
  readonly parents: readonly number[];
  /** Sorted by index. Nodes with no keys below them are omitted. */
  readonly hashes: readonly (readonly [index: number, hash: number])[];
};

const natural = z.number().int().nonnegative();

export const merkleLevelSchema: z.ZodType<MerkleLevel> = z.object({
  level: natural,
  parents: z.array(natural),
  hashes: z.array(z.tuple([natural, natural])),
});

/** The result of comparing a peer's level with the local tree. */
export type MerkleResponse =
  | { readonly kind: "equal" }
  /** Send this level back to the peer. */
  | { readonly kind: "descend"; readonly level: MerkleLevel }
  /** The leaves that differ. {@link MerkleTree.keysOf} lists their keys. */
  | { readonly kind: "leaves"; readonly leaves: readonly number[] };

interface Entry {
  readonly leaf: number;
  readonly hash: number;
}

/**
 * Finds the keys on which two replicas differ by exchanging a few hashes (Merkle 1987; Dynamo, section 4.7). A leaf
 * covers a range of key positions. A node's hash is the XOR of the hashes of the keys below it, so an update costs one
 * step per level. A difference is missed with probability 2^-53; the hash is not cryptographic.
 *
 * To compare trees, one side sends `level()`, and the sides then alternate calling `answer()` until it returns `equal`
 * or `leaves`. Both trees may change meanwhile: the next comparison finds any missed difference.
 *
 * The tree is mutable and belongs to one node.
 */
export class MerkleTree {
  readonly #depth: number;
  /** By key. */
  readonly #entries = new Map<string, Entry>();
  /** Indexed by level, then by node index. A node with no keys below it has no entry. */
  readonly #hashes: readonly Map<number, number>[];
  readonly #leaves = new Map<number, Set<string>>();

  /** @param depth levels below the root, giving 16^depth leaves. Both sides must use the same depth. */
  constructor(depth = 3) {
    assert(depth >= 1 && depth <= 6, `a Merkle tree needs a depth from 1 to 6, got ${depth}`);
    this.#depth = depth;
    this.#hashes = Array.from({ length: depth + 1 }, () => new Map());
  }

  get size(): number {
    return this.#entries.size;
  }

  /** @param version a string that is equal exactly when the values are equal, such as their canonical JSON. */
  set(key: string, version: string): void {
    this.delete(key);
    const leaf = Math.floor(keyPosition(key) / (POSITION_COUNT / BRANCHING ** this.#depth));
    const entry = { leaf, hash: deriveSeed(0, "entry", key, version) };
    this.#entries.set(key, entry);
    const keys = this.#leaves.get(leaf) ?? new Set();
    this.#leaves.set(leaf, keys.add(key));
    this.#toggle(entry);
  }

  delete(key: string): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    this.#entries.delete(key);
    const keys = this.#leaves.get(entry.leaf);
    keys?.delete(key);
    if (keys?.size === 0) this.#leaves.delete(entry.leaf);
    this.#toggle(entry);
  }

  /** The root, or the children of `parents`, which are nodes one level above `level`. */
  level(level = 0, parents: readonly number[] = []): MerkleLevel {
    const hashes: [number, number][] = [];
    for (const index of indexesOf(level, parents)) {
      const hash = this.#hashOf(level, index);
      if (hash !== 0) hashes.push([index, hash]);
    }
    return { level, parents, hashes };
  }

  /** Compares a peer's level with the local one. @throws if the peer's tree is deeper than this one. */
  answer({ level, parents, hashes }: MerkleLevel): MerkleResponse {
    assert(level <= this.#depth, `level ${level} of a Merkle tree of depth ${this.#depth}`);
    const theirs = new Map(hashes);
    const differing = indexesOf(level, parents).filter(
      (index) => this.#hashOf(level, index) !== (theirs.get(index) ?? 0),
    );
    if (differing.length === 0) return { kind: "equal" };
    if (level === this.#depth) return { kind: "leaves", leaves: differing };
    return { kind: "descend", level: this.level(level + 1, differing) };
  }

  /** All local keys in these leaves, including keys that do not differ. */
  keysOf(leaves: readonly number[]): readonly string[] {
    return leaves.flatMap((leaf) => [...(this.#leaves.get(leaf) ?? [])]).sort();
  }

  #hashOf(level: number, index: number): number {
    return this.#hashes[level]?.get(index) ?? 0;
  }

  /** Adds an entry to the hashes above it or removes it: XOR does both. */
  #toggle({ leaf, hash }: Entry): void {
    let index = leaf;
    for (let level = this.#depth; level >= 0; level--) {
      const changed = xor(this.#hashOf(level, index), hash);
      if (changed === 0) this.#hashes[level]?.delete(index);
      else this.#hashes[level]?.set(index, changed);
      index = Math.floor(index / BRANCHING);
    }
  }
}

function indexesOf(level: number, parents: readonly number[]): readonly number[] {
  if (level === 0) return [0];
  return parents.flatMap((parent) =>
    Array.from({ length: BRANCHING }, (_, child) => parent * BRANCHING + child),
  );
}

/** XOR for integers of up to 53 bits. */
function xor(left: number, right: number): number {
  const high = Math.floor(left / WORD) ^ Math.floor(right / WORD);
  return high * WORD + ((left ^ right) >>> 0);
}
