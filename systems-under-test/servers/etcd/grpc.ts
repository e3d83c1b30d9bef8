import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from "node:http2";
import protobuf from "protobufjs";
import type { WatchListener, WatchStream } from "../../../harness/core/history/watch-stream.ts";
import { createRealClock } from "../../../harness/core/time/real-clock.ts";
import { sleep } from "../../../harness/core/time/waiting.ts";

/** The fields of etcd's API that Faultline uses. */
const { root: MESSAGES } = protobuf.parse(`syntax = "proto3";
  message Header { int64 revision = 3; }
  message Pair { string key = 1; string value = 2; }
  message Operation { Pair put = 2; Pair remove = 3; }
  message TxnRequest { repeated Operation success = 2; }
  message Removed { int64 count = 2; }
  message Result { Removed removed = 3; }
  message TxnResponse { Header header = 1; repeated Result results = 3; }
  message Create { string key = 1; string end = 2; int64 from = 3; bool progress = 4; int64 id = 7; }
  message Cancel { int64 id = 1; }
  message WatchRequest { Create create = 1; Cancel cancel = 2; }
  message Stored { string key = 1; int64 revision = 3; string value = 5; }
  message Event { bool isDelete = 1; Stored stored = 2; }
  message WatchResponse {
    Header header = 1; int64 id = 2; bool created = 3; bool canceled = 4; int64 compacted = 5; repeated Event events = 11;
  }`);

/** Fields that are zero or empty are absent. */
interface Responses {
  readonly Txn: {
    readonly header: { readonly revision: number };
    readonly results: readonly { readonly removed?: { readonly count?: number } }[];
  };
  readonly Watch: {
    readonly header: { readonly revision: number };
    readonly id: number;
    readonly created?: true;
    readonly canceled?: true;
    readonly compacted?: number;
    readonly events?: readonly {
      readonly isDelete?: true;
      readonly stored: { readonly key: string; readonly revision: number; readonly value?: string };
    }[];
  };
}

const PATHS = { Txn: "/etcdserverpb.KV/Txn", Watch: "/etcdserverpb.Watch/Watch" };
/** A gRPC message follows a compression flag and a 32-bit length. */
const PREFIX_BYTES = 5;
const CLOSED = new Error("the gRPC stream was closed");

/** One connection to etcd's gRPC API. The JSON gateway would hide a slow reader behind its own buffers. */
export class EtcdConnection {
  readonly #url: string;
  #session: ClientHttp2Session | undefined;

  constructor(url: string) {
    this.#url = url;
  }

  async writeBatch(batch: readonly (readonly [key: string, value: string | null])[]) {
    const success = batch.map(([key, value]) =>
      value === null ? { remove: { key } } : { put: { key, value } },
    );
    const { header, results } = await new Promise<Responses["Txn"]>((resolve, reject) => {
      this.#call("Txn", resolve, reject).end(framed("TxnRequest", { success }));
    });
    const missing = batch.filter(([, value], at) => value === null && !results[at]?.removed?.count);
    return { revision: header.revision, missing: missing.map(([key]) => key) };
  }

  openWatchStream(listener: WatchListener): WatchStream {
    const onResponse = ({
      canceled,
      compacted,
      created,
      events,
      header,
      id,
    }: Responses["Watch"]) => {
      if (events)
        listener({
          id,
          events: events.map(({ isDelete, stored: { key, revision, value = "" } }) => [
            revision,
            key,
            isDelete ? null : value,
          ]),
        });
      else if (compacted) listener({ id, compacted });
      else if (!canceled) listener({ id, [created ? "created" : "progress"]: header.revision });
      else if (created) listener(new Error("etcd refused to create a watch"));
    };
    const stream = this.#call("Watch", onResponse, listener);
    const send = (request: object) => stream.write(framed("WatchRequest", request));
    return {
      watch: (id, key, from) =>
        send({ create: { id, key, end: `${key}\uffff`, from, progress: true } }),
      cancel: (id) => send({ cancel: { id } }),
      setPaused: (paused) => (paused ? stream.pause() : stream.resume()),
      close: () => void sleep(createRealClock(), 1).then(() => stream.destroy()),
    };
  }

  /** A client can be closed right after its last response, while Node.js is still inside its native HTTP/2 parser. */
  close(): void {
    void sleep(createRealClock(), 1).then(() => this.#session?.destroy());
  }

  #call<Method extends keyof Responses>(
    method: Method,
    onResponse: (response: Responses[Method]) => void,
    onError: (error: Error) => void,
  ) {
    // An error of the session also reaches each of its streams.
    if (!this.#session || this.#session.closed || this.#session.destroyed)
      this.#session = connect(this.#url).on("error", () => {});
    const type = MESSAGES.lookupType(`${method}Response`);
    const onStatus = ({ "grpc-message": message }: IncomingHttpHeaders) => {
      if (message) onError(new Error(String(message)));
    };
    let rest = Buffer.alloc(0);
    return this.#session
      .request({
        ":method": "POST",
        ":path": PATHS[method],
        "content-type": "application/grpc",
        te: "trailers",
      })
      .on("response", onStatus)
      .on("trailers", onStatus)
      .on("error", onError)
      .on("close", () => onError(CLOSED))
      .on("data", (data: Buffer) => {
        rest = Buffer.concat([rest, data]);
        while (rest.length >= PREFIX_BYTES) {
          const end = PREFIX_BYTES + rest.readUInt32BE(1);
          if (rest.length < end) return;
          const message = type.decode(rest.subarray(PREFIX_BYTES, end));
          rest = rest.subarray(end);
          onResponse(type.toObject(message, { longs: Number }) as Responses[Method]);
        }
      });
  }
}

function framed(type: string, message: object): Buffer {
  const body = MESSAGES.lookupType(type).encode(message).finish();
  const frame = Buffer.concat([Buffer.alloc(PREFIX_BYTES), body]);
  frame.writeUInt32BE(body.length, 1);
  return frame;
}
