import type { z } from "zod";
import { messageOf } from "../../../core/errors.ts";
import type { Json } from "../../../core/values/json.ts";
import { eachLine } from "../../../node/line-splitter.ts";
import type { Reply } from "./reply.ts";

export interface Helper<R> {
  readonly requestSchema: z.ZodType<R>;
  /** Requests in the same lane run sequentially. A request without a lane starts at once. */
  readonly laneOf: (request: R) => string | null;
  readonly perform: (request: R) => Promise<Json>;
  /** Called when the controller exits or closes stdin, with a promise for the last request of each lane. */
  readonly end: (lanes: ReadonlyMap<string, Promise<void>>) => Promise<void>;
}

/** Serves a `RequestLine` on `input` and stdout. This is a helper's main loop, and it exits the process when done. */
export function serveRequests<R extends { readonly id: number }>(
  helper: Helper<R>,
  input: NodeJS.ReadableStream = process.stdin,
): void {
  const { laneOf, perform, requestSchema } = helper;
  const lanes = new Map<string, Promise<void>>();
  eachLine(input, (line) => {
    try {
      const request = requestSchema.parse(JSON.parse(line));
      const lane = laneOf(request);
      if (lane === null) return void response(request, perform);
      const before = lanes.get(lane) ?? Promise.resolve();
      lanes.set(
        lane,
        before.then(() => response(request, perform)),
      );
    } catch (thrown) {
      const error = `invalid request: ${line.slice(0, 200)}: ${messageOf(thrown)}`;
      reply({ id: null, ok: false, error });
    }
  });
  const end = (): void => void helper.end(lanes).then(() => process.exit(0));
  input.once("end", end);
  // PID 1 in a container receives these signals only if it installs handlers.
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, end);
}

async function response<R extends { readonly id: number }>(
  request: R,
  perform: Helper<R>["perform"],
): Promise<void> {
  const { id } = request;
  try {
    reply({ id, ok: true, result: await perform(request) });
  } catch (thrown) {
    reply({ id, ok: false, error: messageOf(thrown) });
  }
}

function reply(message: Reply): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}
