import { disturbanceFault, NOT_ALL } from "../disturbances/disturbance-fault.ts";

export const reset = disturbanceFault({
  name: "reset",
  summary: "Resets connections between nodes and refuses new ones.",
  targets: NOT_ALL,
  draw: () => ({ kind: "reset" }),
  describe: () => "connections reset",
});
