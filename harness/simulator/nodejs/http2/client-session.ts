import { EventEmitter } from "node:events";
import { constants } from "node:http2";
import type { Socket } from "node:net";
import { ClientStream, type StreamLink, type StreamOptions } from "./client-stream.ts";
import {
  contentOf,
  DEFAULT_SETTINGS,
  DEFAULT_WINDOW_BYTES,
  decodeSettings,
  encodeFrame,
  encodeSettings,
  FLAG,
  FRAME,
  type Frame,
  firstFrame,
  type Headers,
  http2Error,
  int31At,
  isMalformed,
  PREFACE,
  type Settings,
  uint32s,
} from "./frames.ts";
import { type Field, FieldDecoder } from "./hpack.ts";
import { IdleTimer } from "./idle-timer.ts";

const { NGHTTP2_CANCEL, NGHTTP2_INTERNAL_ERROR, NGHTTP2_NO_ERROR, NGHTTP2_REFUSED_STREAM } =
  constants;

type OnPong = (error: Error | null, ms?: number, payload?: Buffer) => void;

/** An HTTP/2 connection with the interface of `ClientHttp2Session`. It turns off server push, and sends no priorities. */
export class ClientSession extends EventEmitter {
  readonly type = constants.NGHTTP2_SESSION_CLIENT;
  readonly alpnProtocol = "h2c";
  readonly encrypted = false;
  readonly socket: Socket;
  localSettings = DEFAULT_SETTINGS;
  remoteSettings = DEFAULT_SETTINGS;
  connecting = true;
  closed = false;
  destroyed = false;
  readonly #authority: string;
  readonly #link: StreamLink;
  readonly #decoder = new FieldDecoder();
  readonly #idle = new IdleTimer(this);
  readonly #streams = new Map<number | undefined, ClientStream>();
  /** The streams that wait for the connection, or for the peer's limit of concurrent streams. */
  readonly #waiting = new Set<ClientStream>();
  readonly #pings: { readonly sentMs: number; readonly onPong: OnPong }[] = [];
  readonly #settingsAcks: (() => void)[] = [];
  /** A HEADERS frame and its continuations so far. */
  #block: Frame[] = [];
  #received: Buffer = Buffer.alloc(0);
  #hasSettings = false;
  #nextId = 1;
  #windowBytes = DEFAULT_WINDOW_BYTES;
  #unacknowledged = 0;

  constructor(socket: Socket, authority: string, settings: Partial<Settings> = {}) {
    super();
    this.socket = socket;
    this.#authority = authority;
    this.#link = {
      session: this,
      sendWindow: DEFAULT_WINDOW_BYTES,
      receiveWindow: () => this.localSettings.initialWindowSize,
      send: (...frame) => this.#send(...frame),
      release: (stream) => {
        this.#streams.delete(stream.id);
        this.#waiting.delete(stream);
        process.nextTick(() => this.#advance());
      },
    };
    socket.on("data", (data) => this.#onData(data));
    socket.on("error", (error) => this.destroy(error));
    socket.on("close", () => {
      for (const stream of [...this.#streams.values()]) stream.close(NGHTTP2_CANCEL);
      this.destroy();
    });
    socket.write(PREFACE);
    this.settings({ ...settings, enablePush: false });
    const onConnect = (): void => {
      this.connecting = false;
      this.#advance();
      this.emit("connect", this, socket);
    };
    if (socket.connecting) socket.once("connect", onConnect);
    else process.nextTick(onConnect);
  }

  get state(): object {
    return {
      effectiveLocalWindowSize: this.#windowBytes,
      localWindowSize: this.#windowBytes - this.#unacknowledged,
      remoteWindowSize: this.#link.sendWindow,
      nextStreamID: this.#nextId,
    };
  }

  request(given: Headers = {}, options: Partial<StreamOptions> = {}): ClientStream {
    this.#assertUsable();
    if (this.closed)
      throw http2Error("GOAWAY_SESSION", "New streams cannot be created after receiving a GOAWAY");
    const method = String(given[":method"] ?? "GET");
    const target = method === "CONNECT" ? {} : { ":scheme": "http", ":path": "/" };
    const headers = { ":method": method, ":authority": this.#authority, ...target, ...given };
    const endStream = options.endStream ?? ["GET", "HEAD", "DELETE"].includes(method);
    const stream = new ClientStream(this.#link, headers, { ...options, endStream });
    if (!stream.destroyed) this.#waiting.add(stream);
    this.#advance();
    return stream;
  }

  settings(settings: Partial<Settings> = {}, onAck?: (...result: unknown[]) => void): void {
    this.#assertUsable();
    this.#settingsAcks.push(() => {
      this.localSettings = { ...this.localSettings, ...settings };
      onAck?.(null, this.localSettings, 0);
      this.emit("localSettings", this.localSettings);
    });
    this.#send(FRAME.settings, 0, 0, encodeSettings(settings));
  }

  setLocalWindowSize(bytes: number): void {
    if (bytes <= this.#windowBytes) return;
    this.#send(FRAME.windowUpdate, 0, 0, uint32s(bytes - this.#windowBytes));
    this.#windowBytes = bytes;
  }

  ping(...args: [OnPong] | [Uint8Array, OnPong]): boolean {
    this.#assertUsable();
    this.#pings.push({ sentMs: performance.now(), onPong: args.at(-1) as OnPong });
    this.#send(FRAME.ping, 0, 0, args.length === 1 ? Buffer.alloc(8) : Buffer.from(args[0]));
    return true;
  }

  goaway(code: number = NGHTTP2_NO_ERROR): void {
    this.#send(FRAME.goAway, 0, 0, uint32s(0, code));
  }

  setTimeout(ms: number, onTimeout?: () => void): this {
    this.#idle.set(ms, onTimeout);
    return this;
  }

  ref(): void {
    this.socket.ref();
  }

  unref(): void {
    this.socket.unref();
  }

  /** Lets the streams finish. */
  close(onClose?: () => void): void {
    if (this.closed || this.destroyed) return;
    this.closed = true;
    if (onClose) this.once("close", onClose);
    this.#advance();
  }

  destroy(reason: Error | number | null = null, given?: number): void {
    if (this.destroyed) return;
    const code =
      typeof reason === "number" ? reason : (given ?? (reason ? NGHTTP2_INTERNAL_ERROR : 0));
    const ofCode = code
      ? http2Error("SESSION_ERROR", `Session closed with error code ${code}`)
      : undefined;
    const error = reason && typeof reason === "object" ? reason : ofCode;
    this.goaway(code);
    this.destroyed = true;
    this.#idle.set(0);
    const why = error ? ` (caused by: ${error.message})` : "";
    const canceled = http2Error("STREAM_CANCEL", `The pending stream has been canceled${why}`);
    for (const stream of [...this.#waiting])
      stream.destroy(Object.assign(canceled, { cause: error }));
    for (const stream of [...this.#streams.values()]) stream.destroy(error);
    for (const { onPong } of this.#pings.splice(0))
      process.nextTick(onPong, http2Error("PING_CANCEL", "HTTP2 ping cancelled"));
    // The frames that are still corked go out first.
    process.nextTick(() => {
      this.socket.destroy();
      if (error) this.emit("error", error);
      this.emit("close");
    });
  }

  #assertUsable(): void {
    if (this.destroyed) throw http2Error("INVALID_SESSION", "The session has been destroyed");
  }

  #advance(): void {
    if (this.destroyed) return;
    const { initialWindowSize, maxConcurrentStreams } = this.remoteSettings;
    for (const stream of this.#waiting) {
      if (this.connecting || this.#streams.size >= maxConcurrentStreams) return;
      const id = this.#nextId;
      this.#nextId += 2;
      this.#waiting.delete(stream);
      this.#streams.set(id, stream);
      stream.onStart(id, initialWindowSize);
      process.nextTick(() => stream.emit("ready"));
    }
    if (this.closed && this.#streams.size === 0) this.destroy();
  }

  /** The frames of one tick share a segment. */
  #send(type: number, flags: number, id: number, payload: Buffer): void {
    const { socket } = this;
    if (this.destroyed || !socket.writable) return;
    if (!socket.writableCorked) {
      socket.cork();
      process.nextTick(() => socket.uncork());
    }
    socket.write(encodeFrame({ type, flags, id, payload }));
    this.#idle.refresh();
  }

  #onData(data: Buffer): void {
    this.#idle.refresh();
    this.#received = Buffer.concat([this.#received, data]);
    // A server's first frame has its settings. An HTTP/1.1 response would look like the start of a huge frame.
    if (!this.#hasSettings && (this.#received[3] ?? FRAME.settings) !== FRAME.settings)
      this.#fail();
    while (!this.destroyed) {
      const found = firstFrame(this.#received);
      if (found === null) return;
      this.#received = found[1];
      if (isMalformed(found[0])) this.#fail();
      else this.#onFrame(found[0]);
    }
  }

  #onFrame(frame: Frame): void {
    const { flags, id, payload, type } = frame;
    const stream = this.#streams.get(id);
    if (type === FRAME.headers || type === FRAME.continuation) this.#onHeaders(frame);
    else if (type === FRAME.data) {
      this.#acknowledge(payload.length);
      stream?.onData(contentOf(frame), payload.length);
      if (flags & FLAG.endStream) stream?.onEnd();
    } else if (type === FRAME.reset) stream?.onClosed(payload.readUInt32BE(0));
    else if (type === FRAME.settings) this.#onSettings(frame);
    else if (type === FRAME.ping) this.#onPing(frame);
    else if (type === FRAME.goAway) this.#onGoAway(frame);
    else if (type === FRAME.windowUpdate && id !== 0) stream?.onWindow(int31At(payload, 0));
    else if (type === FRAME.windowUpdate) {
      this.#link.sendWindow += int31At(payload, 0);
      for (const each of [...this.#streams.values()]) each.onWindow(0);
    }
  }

  #onHeaders(frame: Frame): void {
    this.#block.push(frame);
    if (!(frame.flags & FLAG.endHeaders)) return;
    const [first = frame, ...rest] = this.#block.splice(0);
    let fields: readonly Field[];
    try {
      fields = this.#decoder.decode(
        Buffer.concat([contentOf(first), ...rest.map((it) => it.payload)]),
      );
    } catch {
      this.#fail();
      return;
    }
    const stream = this.#streams.get(first.id);
    stream?.onFields(fields, first.flags);
    if (first.flags & FLAG.endStream) stream?.onEnd();
  }

  /** Only a stream's own window holds back a slow reader. */
  #acknowledge(bytes: number): void {
    this.#unacknowledged += bytes;
    if (2 * this.#unacknowledged < this.#windowBytes) return;
    this.#send(FRAME.windowUpdate, 0, 0, uint32s(this.#unacknowledged));
    this.#unacknowledged = 0;
  }

  #onSettings({ flags, payload }: Frame): void {
    if (flags & FLAG.ack) {
      this.#settingsAcks.shift()?.();
      return;
    }
    const before = this.remoteSettings.initialWindowSize;
    this.#hasSettings = true;
    this.remoteSettings = { ...this.remoteSettings, ...decodeSettings(payload) };
    this.#send(FRAME.settings, FLAG.ack, 0, Buffer.alloc(0));
    for (const stream of [...this.#streams.values()])
      stream.onWindow(this.remoteSettings.initialWindowSize - before);
    this.#advance();
    this.emit("remoteSettings", this.remoteSettings);
  }

  #onPing({ flags, payload }: Frame): void {
    if (flags & FLAG.ack) {
      const ping = this.#pings.shift();
      ping?.onPong(null, performance.now() - ping.sentMs, payload);
    } else {
      this.#send(FRAME.ping, FLAG.ack, 0, payload);
      this.emit("ping", payload);
    }
  }

  #onGoAway({ payload }: Frame): void {
    const [lastId, code] = [int31At(payload, 0), payload.readUInt32BE(4)];
    this.emit("goaway", code, lastId, payload.length > 8 ? payload.subarray(8) : undefined);
    if (code !== NGHTTP2_NO_ERROR) this.destroy(code);
    for (const stream of [...this.#streams.values(), ...this.#waiting])
      if (stream.id === undefined || stream.id > lastId) stream.onClosed(NGHTTP2_REFUSED_STREAM);
    this.close();
  }

  #fail(): void {
    this.destroy(http2Error("ERROR", "Protocol error"), constants.NGHTTP2_PROTOCOL_ERROR);
  }
}
