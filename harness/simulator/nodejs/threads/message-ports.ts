import { EventEmitter } from "node:events";
import { running, type SimProcess } from "../sim-process.ts";

const DELIVERY_US = 30;
const PORT_KEY = "faultline.port";

type Listener = (event: { readonly data: unknown; readonly type: string }) => void;

/** One end of a `MessageChannel`, whose messages are events of the thread that holds it. */
export class MessagePort extends EventEmitter {
  #owner: SimProcess;
  #other: MessagePort | null = null;
  readonly #queue: unknown[] = [];
  readonly #wrappers = new WeakMap<Listener, (data: unknown) => void>();
  #onmessage: Listener | null = null;
  #isReferenced = true;
  #isHolding = false;

  constructor(owner: SimProcess, other?: MessagePort) {
    super();
    this.#owner = owner;
    if (other) [this.#other, other.#other] = [other, this];
    this.on("newListener", (type) => type === "message" && process.nextTick(() => this.start()));
    this.on("removeListener", () => this.#updateHold());
  }

  /** Copies a value for another thread, which also gets the ports in `transfer`. */
  static copy(value: unknown, transfer: readonly unknown[], receiver: SimProcess): unknown {
    const ports = transfer.filter((it) => it instanceof MessagePort);
    const options = { transfer: transfer.filter((it) => !(it instanceof MessagePort)) as never };
    if (ports.length === 0) return structuredClone(value, options);
    for (const port of ports) port.#moveTo(receiver);
    const packed = replaced(value, (it) =>
      it instanceof MessagePort ? { [PORT_KEY]: ports.indexOf(it) } : it,
    );
    return replaced(structuredClone(packed, options), (it) => ports[Object(it)[PORT_KEY]] ?? it);
  }

  postMessage(value: unknown, given: readonly unknown[] | { transfer?: unknown[] } = []): void {
    const other = this.#other;
    if (other === null || !this.#owner.isAlive) return;
    const transfer = Array.isArray(given) ? given : (Object(given).transfer ?? []);
    other.#queue.push(MessagePort.copy(value, transfer, other.#owner));
    other.#deliver();
  }

  /** Takes the next message without waiting. */
  receive(): { readonly message: unknown } | undefined {
    return this.#queue.length === 0 ? undefined : { message: this.#queue.shift() };
  }

  start(): void {
    this.#updateHold();
    for (const _ of this.#queue) this.#deliver();
  }

  close(): void {
    const other = this.#other;
    if (other === null) return;
    for (const port of [this, other]) {
      port.#other = null;
      port.#owner.schedule(DELIVERY_US, "message", () => {
        port.#updateHold();
        port.emit("close");
      });
    }
  }

  ref(): void {
    this.#isReferenced = true;
    this.#updateHold();
  }

  unref(): void {
    this.#isReferenced = false;
    this.#updateHold();
  }

  hasRef(): boolean {
    return this.#isHolding;
  }

  addEventListener(type: string, listener: Listener): void {
    const wrapper = this.#wrappers.get(listener) ?? ((data: unknown) => listener({ data, type }));
    this.#wrappers.set(listener, wrapper);
    this.off(type, wrapper).on(type, wrapper);
  }

  removeEventListener(type: string, listener: Listener): void {
    this.off(type, this.#wrappers.get(listener) ?? listener);
  }

  get onmessage(): Listener | null {
    return this.#onmessage;
  }

  set onmessage(listener: Listener | null) {
    if (this.#onmessage) this.removeEventListener("message", this.#onmessage);
    this.#onmessage = listener;
    if (listener) this.addEventListener("message", listener);
  }

  #deliver(): void {
    const owner = this.#owner;
    owner.schedule(DELIVERY_US, "message", () => {
      if (owner === this.#owner && this.#queue.length > 0 && this.listenerCount("message") > 0)
        this.emit("message", this.#queue.shift());
    });
  }

  #updateHold(): void {
    const isHolding =
      this.#isReferenced && this.#other !== null && this.listenerCount("message") > 0;
    this.#owner.holds += Number(isHolding) - Number(this.#isHolding);
    this.#isHolding = isHolding;
  }

  #moveTo(receiver: SimProcess): void {
    this.removeAllListeners("message").removeAllListeners("close");
    this.#owner = receiver;
    receiver.onExit(() => this.close());
  }
}

export class MessageChannel {
  readonly port1 = new MessagePort(running as SimProcess);
  readonly port2 = new MessagePort(running as SimProcess, this.port1);
}

/** Applies `replace` to a value, and to everything in its arrays and plain objects. */
function replaced(value: unknown, replace: (it: unknown) => unknown): unknown {
  const result = replace(value);
  if (result !== value) return result;
  if (Array.isArray(value)) return value.map((it) => replaced(it, replace));
  if (value?.constructor !== Object) return value;
  return Object.fromEntries(Object.entries(value).map(([key, it]) => [key, replaced(it, replace)]));
}
