import type { Format } from "../reading/format.ts";
import { awdit } from "./awdit.ts";
import { csv, tsv } from "./csv.ts";
import { dbcop } from "./dbcop.ts";
import { dbcopText } from "./dbcop-text.ts";
import { edn } from "./edn.ts";
import { jepsenLog } from "./jepsen-log.ts";
import { json } from "./json.ts";
import { jsonl } from "./jsonl.ts";
import { plume } from "./plume.ts";
import { porcupine } from "./porcupine.ts";

/** All formats, in detection order. */
export const FORMATS: readonly Format[] = [
  csv,
  tsv,
  jepsenLog,
  awdit,
  plume,
  dbcopText,
  porcupine,
  edn,
  dbcop,
  json,
  jsonl,
];
