import {
  type ExplicitNodeFaults,
  explicitNodeFaultsSchema,
} from "../../core/faults/explicit-values.ts";
import type { NodeFault } from "../../core/faults/fault-types.ts";
import type { NodeId } from "../../core/ids.ts";
import { shrinkingOf, withOneLess } from "../shrinking.ts";

/** The explicit value of a start operation that injects these node faults. */
export function nodeFaultsAsJson(
  faulty: readonly (readonly [NodeId, NodeFault])[],
): ExplicitNodeFaults {
  return { disturbances: Object.fromEntries(faulty) };
}

/** Removes a node, or one impairment on a node. */
export const NODE_FAULT_SHRINKING = shrinkingOf(explicitNodeFaultsSchema, {
  on({ disturbances }, isKept) {
    const kept = Object.entries(disturbances).filter(([node]) => isKept(node));
    return kept.length === 0 ? null : nodeFaultsAsJson(kept);
  },
  size: ({ disturbances }) => Object.values(disturbances).flatMap(impairmentsIn).length,
  smaller({ disturbances }) {
    const all = Object.entries(disturbances);
    const milder = all.flatMap(([node, nodeFault], at) =>
      milderThan(nodeFault).map((less) => all.with(at, [node, less])),
    );
    return [...withOneLess(all), ...milder].map(nodeFaultsAsJson);
  },
});

/** Lists a node fault's impairments. Packet and clock node faults can have several; other kinds have one. */
function impairmentsIn(nodeFault: NodeFault): readonly string[] {
  if (nodeFault.kind === "clock")
    return (["offsetMs", "driftPpm"] as const).filter((impairment) => nodeFault[impairment] !== 0);
  if (nodeFault.kind !== "packet") return [nodeFault.kind];
  const { latency, lossPpm, duplicatePpm, reorderPpm } = nodeFault.conditions;
  const ppms = { lossPpm, duplicatePpm, reorderPpm };
  const impairments = Object.entries(ppms).flatMap(([impairment, ppm]) =>
    ppm > 0 ? [impairment] : [],
  );
  return latency.kind === "none" ? impairments : ["latency", ...impairments];
}

function milderThan(nodeFault: NodeFault): readonly NodeFault[] {
  const impairments = impairmentsIn(nodeFault);
  if (impairments.length < 2) return [];
  return impairments.map((impairment) => {
    if (nodeFault.kind === "clock") return { ...nodeFault, [impairment]: 0 };
    if (nodeFault.kind !== "packet") return nodeFault;
    const none = impairment === "latency" ? { kind: "none" } : 0;
    return { ...nodeFault, conditions: { ...nodeFault.conditions, [impairment]: none } };
  });
}
