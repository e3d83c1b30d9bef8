/** The request that a store is serving. */
export interface Caller {
  readonly client: string;
  readonly node: string;
  readonly nowMs: number;
}

/**
 * A correct store in memory, which all nodes share. Its fields are plain data, so that it can be copied, and each of its
 * methods is a place for a wrong result.
 */
export abstract class Store {
  #caller: Caller = { client: "", node: "", nowMs: 0 };

  get caller(): Caller {
    return this.#caller;
  }

  receiveFrom(caller: Caller): void {
    this.#caller = caller;
  }
}

/** A store for Maelstrom's protocol. Each method takes the request, and returns the fields of the reply or an error. */
export abstract class ProtocolStore extends Store {}

export function errorOf(code: number) {
  return { type: "error", code };
}

export function copyOf(store: Store): Store {
  const copy: Store = Reflect.construct(store.constructor, []);
  copy.receiveFrom(store.caller);
  return Object.assign(copy, structuredClone({ ...store }));
}

export function methodsOf(store: Store): readonly string[] {
  const names: string[] = [];
  for (let it = Object.getPrototypeOf(store); it !== null; it = Object.getPrototypeOf(it))
    names.push(...Object.getOwnPropertyNames(it));
  return names.filter((name) => !(name in Store.prototype));
}

export function invoke(store: Store, method: string, args: readonly unknown[]): unknown {
  return Reflect.apply(Reflect.get(store, method), store, args);
}
