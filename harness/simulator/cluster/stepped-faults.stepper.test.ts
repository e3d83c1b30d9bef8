import { expect, test } from "vitest";
import { runPrograms } from "../nodejs/testing/run-programs.ts";

test.each([
  [1.5, "disk-full", "running"],
  [5, undefined, "down"],
])(
  "an exit %s s after a second of a full disk began has the cause %s",
  async (seconds, cause, state) => {
    const { result } = await runPrograms({
      files: {},
      isStepped: true,
      command: [
        "sh",
        "-c",
        `while printf %5000s x >>/faultline/data/log; do sleep 0.1; done; sleep ${seconds}; exit 1`,
      ],
      async drive(cluster, wait) {
        await cluster.nodeFaults.inject("n1", { kind: "disk-full" });
        await wait(1_000);
        await cluster.nodeFaults.heal("n1", "disk-full");
        await wait(6_000);
        return [cluster.incidents().map((it) => it.cause), cluster.processes.state("n1")];
      },
    });
    expect(result).toEqual([[cause], state]);
  },
);
