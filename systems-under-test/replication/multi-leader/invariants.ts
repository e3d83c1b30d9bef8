import type { NodeId } from "../../../harness/core/ids.ts";
import { canonicalJson } from "../../../harness/core/values/json.ts";
import { covers } from "../../kit/building-blocks/version-vector.ts";
import type { MultiLeaderNode } from "./multi-leader-node.ts";
import { keepsCausalOrder } from "./settings.ts";

/** How many of one incarnation's durable and applied writes have been checked. */
interface Checked {
  durable: number;
  applied: number;
}

/** README.md describes each invariant. */
export function createMultiLeaderInvariants(): {
  observe(node: NodeId, program: MultiLeaderNode): string | null;
} {
  const checkedOf = new WeakMap<MultiLeaderNode, Checked>();
  /** The content of each durable write, by origin and number. */
  const contents = new Map<string, string>();
  /** The first value that was seen for a key with a given set of writes. */
  const values = new Map<string, { readonly node: NodeId; readonly value: string }>();
  return {
    observe(node, program) {
      const { data, log, replica, setup } = program;
      const checked = checkedOf.get(program) ?? { durable: 0, applied: 0 };
      checkedOf.set(program, checked);
      if (checked.durable === log.length && checked.applied === replica.history.length) return null;
      for (const { causes, count, origin } of replica.history.slice(checked.applied))
        if (keepsCausalOrder(setup.settings) && !covers(replica.applied, causes))
          return `effect-before-cause: ${node} applied write ${count} of ${origin} before a write that ${origin} had seen`;
      checked.applied = replica.history.length;
      const keys = new Set<string>();
      for (const { change, count, key, origin } of log.slice(checked.durable)) {
        const name = `write ${count} of ${origin}`;
        const content = key + JSON.stringify(change);
        if ((contents.get(name) ?? content) !== content)
          return `write-number-reused: ${node} has another ${name} than the one that was sent before`;
        contents.set(name, content);
        keys.add(key);
      }
      checked.durable = log.length;
      // A write that is not durable can be lost and its number reused. Sets differ in order, and are large.
      const isAllDurable = log.length === replica.history.length + replica.heldCount;
      if (!isAllDurable || setup.settings.conflict === "merge") return null;
      for (const key of keys) {
        const version = key + canonicalJson(replica.versionOf(key));
        const read = data.read(key);
        const value = JSON.stringify(read?.values ?? read?.value);
        const first = values.get(version) ?? { node, value };
        values.set(version, first);
        if (first.value !== value)
          return `same-writes-same-value: ${first.node} and ${node} applied the same writes to key ${key}, but have ${first.value} and ${value}`;
      }
      return null;
    },
  };
}
