import type { NodeFault } from "../../core/faults/fault-types.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Json } from "../../core/values/json.ts";

/** The explicit value of a start operation that injects these node faults. */
export function nodeFaultsAsJson(faulty: readonly (readonly [NodeId, NodeFault])[]): Json {
  const members = faulty.map(([node, nodeFault]) => [node, asJson(nodeFault)] as const);
  return { disturbances: Object.fromEntries(members) };
}

function asJson(nodeFault: NodeFault): Json {
  if (nodeFault.kind !== "packet") return { ...nodeFault };
  const { kind, conditions } = nodeFault;
  return { kind, conditions: { ...conditions, latency: { ...conditions.latency } } };
}
