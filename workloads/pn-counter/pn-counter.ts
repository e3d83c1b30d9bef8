import { loneCounter } from "../add-and-read/lone-counter.ts";

export const pnCounter = loneCounter({
  name: "pn-counter",
  summary: "Maelstrom's counter with increments and decrements: every node eventually has the sum",
  least: -5,
});
