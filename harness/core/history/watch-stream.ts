import { z } from "zod";

/** Several watches on one connection. The methods send a request, and do not wait for the server. */
export interface WatchStream {
  /** Watches the keys that start with `prefix`, from the revision `from` inclusive. Null: from now. */
  watch(id: number, prefix: string, from: number | null): void;
  cancel(id: number): void;
  /** Stops or resumes reading from the connection, so that the server sees a slow reader. */
  setPaused(paused: boolean): void;
  close(): void;
}

/** Receives each response of a stream in order, and an error when the stream ends. */
export type WatchListener = (response: WatchResponse | Error) => void;

/** One message from the server to the watch `id`. */
export interface WatchResponse {
  readonly id: number;
  /** A null value is a delete. */
  readonly events?: readonly (readonly [revision: number, key: string, value: string | null])[];
  /** The watch has started, and the server was at this revision. */
  readonly created?: number;
  /** The server has sent all events up to this revision. */
  readonly progress?: number;
  /** The server ended the watch, because it has discarded the revisions before this one. */
  readonly compacted?: number;
}

export const watchResponsesSchema = z.array(
  z.strictObject({
    id: z.int(),
    events: z.array(z.tuple([z.int(), z.string(), z.string().nullable()])).exactOptional(),
    created: z.int().exactOptional(),
    progress: z.int().exactOptional(),
    compacted: z.int().exactOptional(),
  }),
);

export const watchesSchema = z.array(
  z.object({ id: z.int(), prefix: z.string(), from: z.int().nullable() }),
);

export const POLL_STREAM = "poll_watch_stream";

/** A poll states all that its client wants and has received, so a lost request or reply loses no event. */
export const pollSchema = z.object({
  stream: z.int(),
  /** The number of responses that the client has from this stream. Null before the first reply. */
  received: z.int().nullable(),
  watches: watchesSchema,
  paused: z.boolean(),
});
