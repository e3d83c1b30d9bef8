import { echoChecker } from "../../harness/checkers/echo.ts";
import { defineWorkload } from "../define-workload.ts";

export const echo = defineWorkload({
  name: "echo",
  summary: "nodes reply with the value that they receive; a good first workload",
  requests: {
    echo: {
      argument: (_, count) => `Please echo ${count}`,
      isRead: true,
      fields: (text) => ({ echo: text }),
      answer: ({ echo: text = null }) => text,
    },
  },
  checkers: [echoChecker()],
});
