import { UsageError } from "../../core/errors.ts";
import { canonicalJson, isJsonObject, type Json } from "../../core/values/json.ts";
import type { Format } from "../reading/format.ts";
import { JsonElements } from "../reading/json-elements.ts";
import {
  enterSessions,
  type MicroOperation,
  type SessionTransaction,
} from "../reading/sessions.ts";
import { parsed } from "./json.ts";

/**
 * dbcop's JSON format: an array of sessions, at the top level or in the `data` member of an object. Each session is an
 * array of transactions `{"events": [...], "committed": true}`.
 */
export const dbcop: Format = {
  name: "dbcop",
  summary: "the JSON files of dbcop",
  // Other tools keep their operations under "events" too.
  recognises: (beginning) =>
    /^\s*[[{]/.test(beginning) &&
    /"events"\s*:\s*\[(?!\s*\{\s*"(?!Read"|Write")[^"]*"\s*:\s*[^\s{])/.test(beginning),
  read(sink) {
    const sessions: SessionTransaction[][] = [[]];
    const elements = new JsonElements(sink.file, {
      levelOf: (first) => (first === "[" ? 2 : 3),
      visit(text, line) {
        sessions.at(-1)?.push(transactionOf(parsed(text, line, sink.file), line, sink.file));
      },
      leave: () => sessions.push([]),
    });
    return {
      take: (piece) => elements.take(piece),
      end() {
        elements.end();
        enterSessions(sessions, sink);
      },
    };
  },
};

function transactionOf(value: Json, line: number, file: string): SessionTransaction {
  const { committed, events } = isJsonObject(value) ? value : {};
  if (!Array.isArray(events) || typeof committed !== "boolean")
    throw shapeError(`${file}:${line}: not a transaction`, value);
  const operations = (events as readonly Json[]).map((event) => {
    const operation = operationOf(event);
    if (operation === null) throw shapeError(`${file}:${line}: not an event`, event);
    return operation;
  });
  return { line, operations, isAborted: !committed };
}

/** `{"Write": {"variable": 0, "version": 1}}`, or `["w", 0, 1]` for short. */
function operationOf(event: Json): MicroOperation | null {
  if (Array.isArray(event) && event.length === 3) {
    const [f, key, value] = event as readonly Json[];
    return f === "r" || f === "w" ? [f, key ?? null, value ?? null] : null;
  }
  if (!isJsonObject(event)) return null;
  const f = "Read" in event ? "r" : "w";
  const access = event.Read ?? event.Write;
  if (!isJsonObject(access) || access.variable === undefined) return null;
  return [f, access.variable, access.version ?? null];
}

function shapeError(problem: string, value: Json): UsageError {
  return new UsageError(`${problem}: ${canonicalJson(value).slice(0, 120)}`, {
    hint: 'A dbcop transaction looks like {"events":[{"Write":{"variable":0,"version":1}}],"committed":true}.',
  });
}
