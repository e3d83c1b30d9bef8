import { loneCounter } from "../add-and-read/lone-counter.ts";

export const gCounter = loneCounter({
  name: "g-counter",
  summary: "Maelstrom's grow-only counter: every node eventually has the sum of all adds",
  least: 0,
});
