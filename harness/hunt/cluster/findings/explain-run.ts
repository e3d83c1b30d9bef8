import { resolve } from "node:path";
import { readHistory } from "../../../history/histories.ts";
import type { RunData } from "../../../report/run-data.ts";
import { finish } from "../../../run/finish.ts";
import { readMessages } from "../../../run/folder/messages-file.ts";
import { openRunFolder, readPlan } from "../../../run/folder/run-folder.ts";
import { detailedReplayOf } from "../../run-case.ts";
import { caseFor, type Subject } from "../../subject.ts";

/**
 * Replays a simulated run, which adds messages, event numbers and stacks to its report and stories. During a search,
 * that would double the cost of each run that fails. After an interrupt, the report is only written again.
 */
export async function explainRun(
  path: string,
  subject: Subject,
  interrupt: AbortSignal,
  log: (line: string) => void,
): Promise<RunData> {
  const folder = openRunFolder(resolve(path));
  const testCase = caseFor(readPlan(folder), subject);
  const history = await readHistory(folder.file("history.jsonl"), {
    format: "jsonl",
    keyIn: "field",
  });
  const messages = readMessages(folder);
  return finish(folder, testCase, history, {
    problems: [],
    // The folder already has the whole output of each node.
    messages: messages && { ...messages, output: {} },
    withSources: interrupt.aborted ? undefined : detailedReplayOf(testCase, { interrupt, log }),
  });
}
