import { uniqueIds as checker } from "../../harness/checkers/collections/unique-ids.ts";
import { defineWorkload } from "../define-workload.ts";

export const uniqueIds = defineWorkload({
  name: "unique-ids",
  summary: "Maelstrom's unique ids: no two requests get the same id",
  requests: { generate: { fields: () => ({}), answer: ({ id }) => id } },
  checkers: [checker()],
});
