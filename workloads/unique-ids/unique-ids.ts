import { defineWorkload } from "../define-workload.ts";
import { uniqueIds as checker } from "./checker.ts";

export const uniqueIds = defineWorkload({
  name: "unique-ids",
  summary: "Maelstrom's unique ids: no two requests get the same id",
  requests: { generate: { fields: () => ({}), answer: ({ id }) => id } },
  checkers: [checker()],
});
