import type { History } from "./history.ts";
import { type HarnessNote, notedLines } from "./notes.ts";
import type { Op } from "./op.ts";

/** A call that the application made to a `mockService`. */
export interface MockRequest {
  readonly method: string;
  /** The path and the query. */
  readonly path: string;
  /** The names are in lowercase. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly text: string;
  /** The parsed body, or undefined if it is not JSON. */
  // biome-ignore lint/suspicious/noExplicitAny: like JSON.parse, so that users can read fields without a cast.
  readonly json: any;
  /** The fields of a URL-encoded body, by their full names, such as `metadata[order]`. Empty for other bodies. */
  readonly form: Readonly<Record<string, string | undefined>>;
}

/** How a call is recorded in the history. */
export type MockCall = Extract<HarnessNote, { note: "call" }>;

/** The calls that mocks received, each with its line. */
export function mockCalls(history: History): readonly { op: Op; call: MockCall }[] {
  return notedLines(history).flatMap(({ note, op }) =>
    note.note === "call" ? [{ op, call: note }] : [],
  );
}
