import { asJson } from "../../core/text/as-json.ts";
import type { HuntFlags } from "../../hunt/hunt-request.ts";
import type { HuntReport } from "../../hunt/report.ts";
import type { ExitCode } from "../exit-code.ts";
import { print } from "../output.ts";

export function printHunt(
  { document, text }: HuntReport,
  { run }: HuntFlags,
  isInterrupted: boolean,
): ExitCode {
  print(run.json ? asJson(document) : text);
  if (document.valid === false) return 1;
  if (isInterrupted) return 130;
  return document.valid === true ? 0 : 2;
}
