import { constants } from "node:http2";
import { Duplex } from "node:stream";
import {
  FLAG,
  FRAME,
  FRAME_BYTES,
  fieldsOf,
  type Headers,
  headersOf,
  http2Error,
  nameOfCode,
  uint32s,
} from "./frames.ts";
import { encodeFields, type Field } from "./hpack.ts";
import { IdleTimer } from "./idle-timer.ts";

const { NGHTTP2_CANCEL, NGHTTP2_INTERNAL_ERROR, NGHTTP2_NO_ERROR } = constants;
const EMPTY = Buffer.alloc(0);

/** What a stream needs from its connection. */
export interface StreamLink {
  readonly session: object;
  /** How many bytes the peer's window of the connection has left. */
  sendWindow: number;
  /** The window that the peer has for each stream. */
  receiveWindow(): number;
  send(type: number, flags: number, id: number, payload: Buffer): void;
  /** The stream takes no further part in the connection. */
  release(stream: ClientStream): void;
}

export interface StreamOptions {
  readonly endStream: boolean;
  readonly waitForTrailers?: boolean;
  readonly signal?: AbortSignal;
}

/** One request and its response, with the interface of `ClientHttp2Stream`. The session calls the methods named `on...`. */
export class ClientStream extends Duplex {
  id: number | undefined;
  rstCode: number = NGHTTP2_NO_ERROR;
  aborted = false;
  readonly sentHeaders: Headers;
  readonly #link: StreamLink;
  readonly #options: StreamOptions;
  readonly #idle = new IdleTimer(this);
  #sendWindow = 0;
  /** A write, or with null the end of the request, that waits for the stream's start or for a window. */
  #unsent: { data: Buffer | null; readonly done: () => void } | null = null;
  /** Received bytes that no window update has covered. */
  #unacknowledged = 0;
  #hasResponse = false;
  #hasSentEnd = false;
  #hasReceivedEnd = false;
  #isClosed = false;

  constructor(link: StreamLink, headers: Headers, options: StreamOptions) {
    super({ ...(options.signal && { signal: options.signal }) });
    this.#link = link;
    this.#options = options;
    this.sentHeaders = headers;
    // In `node:http2`, this is true as soon as the stream is closed on the connection.
    Object.defineProperty(this, "closed", { get: () => this.#isClosed });
    if (options.endStream) this.end();
  }

  get session(): object | undefined {
    return this.destroyed ? undefined : this.#link.session;
  }

  get pending(): boolean {
    return this.id === undefined;
  }

  setTimeout(ms: number, onTimeout?: () => void): this {
    this.#idle.set(ms, onTimeout);
    return this;
  }

  sendTrailers(headers: Headers): void {
    if (this.#isClosed) return;
    this.#sendFields(fieldsOf(headers), FLAG.endStream);
    this.#onEndSent();
  }

  close(code: number = NGHTTP2_NO_ERROR, onClose?: () => void): void {
    if (this.#isClosed) return;
    if (onClose) this.once("close", onClose);
    this.#reset(code);
    this.onClosed(code);
  }

  onStart(id: number, sendWindow: number): void {
    this.id = id;
    this.#hasSentEnd = this.#options.endStream;
    this.#sendFields(fieldsOf(this.sentHeaders), this.#hasSentEnd ? FLAG.endStream : 0);
    this.onWindow(sendWindow);
  }

  /** Sends as much as both windows allow. @param addedBytes can be negative after a change of settings. */
  onWindow(addedBytes: number): void {
    this.#sendWindow += addedBytes;
    const [unsent, link, id] = [this.#unsent, this.#link, this.id];
    if (unsent === null || (id === undefined && !this.#isClosed)) return;
    while (id !== undefined && !this.#isClosed && unsent.data?.length) {
      const size = Math.min(unsent.data.length, FRAME_BYTES, this.#sendWindow, link.sendWindow);
      if (size <= 0) return;
      this.#sendWindow -= size;
      link.sendWindow -= size;
      link.send(FRAME.data, 0, id, unsent.data.subarray(0, size));
      unsent.data = unsent.data.subarray(size);
      this.#idle.refresh();
    }
    this.#unsent = null;
    if (id !== undefined && unsent.data === null && !this.#hasSentEnd && !this.#isClosed) {
      if (this.#options.waitForTrailers) process.nextTick(() => this.emit("wantTrailers"));
      else {
        link.send(FRAME.data, FLAG.endStream, id, EMPTY);
        this.#onEndSent();
      }
    }
    unsent.done();
  }

  onFields(fields: readonly Field[], flags: number): void {
    const headers = headersOf(fields);
    const isInformational = Number(headers[":status"]) < 200;
    const event = this.#hasResponse ? "trailers" : isInformational ? "headers" : "response";
    this.#hasResponse ||= !isInformational;
    this.#idle.refresh();
    this.emit(event, headers, flags, fields.flat());
    if (headers[":status"] === 100) this.emit("continue");
  }

  /** A reader that has paused gets no more than one window of data. @param frameBytes includes the padding. */
  onData(data: Buffer, frameBytes: number): void {
    this.#idle.refresh();
    this.#unacknowledged += frameBytes;
    if (data.length === 0 || this.push(data)) this._read();
  }

  onEnd(): void {
    if (this.#isClosed) return;
    this.#hasReceivedEnd = true;
    if (this.#hasSentEnd) this.onClosed(NGHTTP2_NO_ERROR);
    else this.push(null);
  }

  /** Without an error code, the data that has arrived can still be read. */
  onClosed(code: number): void {
    this.#markClosed(code);
    if (code !== NGHTTP2_NO_ERROR) this.destroy();
    else {
      this.push(null);
      this.read(0);
    }
  }

  override _read(): void {
    if (this.id === undefined || this.#isClosed || this.#hasReceivedEnd) return;
    if (this.#unacknowledged === 0 || 2 * this.#unacknowledged < this.#link.receiveWindow()) return;
    this.#link.send(FRAME.windowUpdate, 0, this.id, uint32s(this.#unacknowledged));
    this.#unacknowledged = 0;
  }

  /** The data is copied when it is sent. */
  override _write(data: Buffer, _: unknown, done: () => void): void {
    this.#unsent = { data, done };
    this.onWindow(0);
  }

  override _final(done: () => void): void {
    this.#unsent = { data: null, done };
    this.onWindow(0);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (!this.#isClosed) {
      const failure = error?.name === "AbortError" ? NGHTTP2_CANCEL : NGHTTP2_INTERNAL_ERROR;
      const code = error ? failure : NGHTTP2_NO_ERROR;
      this.#reset(code);
      this.#markClosed(code);
    }
    this.push(null);
    const isClean = this.rstCode === NGHTTP2_NO_ERROR || this.rstCode === NGHTTP2_CANCEL;
    const message = () => `Stream closed with error code ${nameOfCode(this.rstCode)}`;
    done(error ?? (isClean ? null : http2Error("STREAM_ERROR", message())));
  }

  #sendFields(fields: readonly Field[], flags: number): void {
    const block = encodeFields(fields);
    for (let at = 0; at === 0 || at < block.length; at += FRAME_BYTES) {
      const end = at + FRAME_BYTES >= block.length ? FLAG.endHeaders : 0;
      const [type, all] = at === 0 ? [FRAME.headers, flags | end] : [FRAME.continuation, end];
      this.#link.send(type, all, this.id ?? 0, block.subarray(at, at + FRAME_BYTES));
    }
  }

  #onEndSent(): void {
    this.#hasSentEnd = true;
    if (this.#hasReceivedEnd) this.onClosed(NGHTTP2_NO_ERROR);
  }

  #reset(code: number): void {
    if (this.id !== undefined) this.#link.send(FRAME.reset, 0, this.id, uint32s(code));
  }

  #markClosed(code: number): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.rstCode = code;
    this.#idle.set(0);
    if (!this.writableEnded) {
      this.aborted = true;
      this.emit("aborted");
      this.end();
    }
    this.onWindow(0);
    this.#link.release(this);
  }
}
