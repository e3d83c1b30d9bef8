// Everything that depends on how PGlite is compiled with Emscripten. The peer dependency's range is narrow for this reason.

/** What PostgreSQL gets from the simulator instead of the machine. */
export interface SystemCalls {
  nowMs(): number;
  randomByte(): number;
  onLibraryLoaded(): void;
}

interface FileNode {
  mtime: number;
  readonly rdev: number;
  readonly contents?: Uint8Array | Record<string, FileNode>;
}

interface Module {
  readonly HEAPU8: Uint8Array;
  readonly FS: {
    readonly root: FileNode;
    readonly nameTable: unknown[];
    readonly streams: ({ readonly shared: object } | null)[];
    readonly devices: Record<number, { readonly stream_ops: object }>;
    lookupPath(path: string): { readonly node: FileNode };
  };
}

type Imports = { readonly env: Record<string, (...args: never[]) => unknown> };

interface Options {
  readonly wasmMemory: { readonly buffer: ArrayBuffer };
  instantiateWasm(imports: Imports, done: unknown): unknown;
}

const NS_PER_US = 1_000n;

/** Returns Emscripten's options with the clock, the timers and the source of randomness replaced. */
export function hookSystemCalls(options: Options, calls: SystemCalls): Options {
  const memory = (): Buffer => Buffer.from(options.wasmMemory.buffer);
  const instantiateWasm = (imports: Imports, done: unknown): unknown => {
    const { _dlopen_js: openLibrary } = imports.env;
    Object.assign(imports.env, {
      emscripten_date_now: calls.nowMs,
      emscripten_get_now: calls.nowMs,
      clock_time_get: (_clock: number, _precision: bigint, result: number) => {
        memory().writeBigInt64LE(BigInt(Math.round(calls.nowMs() * 1_000)) * NS_PER_US, result);
        return 0;
      },
      random_get: (start: number, length: number) => {
        fillRandom(memory(), start, length, calls);
        return 0;
      },
      // A statement takes no virtual time, so no timeout can expire during it.
      _setitimer_js: () => 0,
      _dlopen_js: (handle: never) => {
        calls.onLibraryLoaded();
        return openLibrary?.(handle);
      },
    });
    return options.instantiateWasm(imports, done);
  };
  const replaceDevices = ({ FS }: Module): void => {
    const read = (_: unknown, bytes: Int8Array, start: number, length: number): number =>
      fillRandom(bytes, start, length, calls);
    for (const path of ["/dev/random", "/dev/urandom"])
      Object.assign(FS.devices[FS.lookupPath(path).node.rdev]?.stream_ops ?? {}, { read });
  };
  const { preRun } = options as Options & { preRun: readonly unknown[] };
  return Object.assign({}, options, { instantiateWasm, preRun: [...preRun, replaceDevices] });
}

function fillRandom(
  bytes: Uint8Array | Int8Array,
  start: number,
  length: number,
  calls: SystemCalls,
): number {
  for (let at = start; at < start + length; at++) bytes[at] = calls.randomByte();
  return length;
}

/** Saves the memory and the in-memory files of an idle instance. Returns the function that restores them. */
export function snapshotOf(instance: unknown): () => void {
  const module = instance as Module;
  const { FS } = module;
  const memory = module.HEAPU8.slice();
  const restores = [FS.nameTable, FS.streams].map(saveArray);
  for (const stream of FS.streams)
    if (stream) restores.push(saveFields(stream), saveFields(stream.shared));
  const nodes = [FS.root];
  for (const node of nodes) {
    const { contents } = node;
    if (ArrayBuffer.isView(contents)) restores.push(saveContents(node, contents));
    else if (contents) {
      nodes.push(...Object.values(contents));
      restores.push(saveEntries(contents));
    }
    restores.push(saveFields(node));
  }
  return () => {
    module.HEAPU8.set(memory);
    module.HEAPU8.fill(0, memory.length);
    for (const restore of restores) restore();
  };
}

/** A write sets the modification time, so only the files that a run wrote are copied back. */
function saveContents(node: FileNode, contents: Uint8Array): () => void {
  const saved = contents.slice();
  node.mtime = 0;
  return () => {
    if (node.mtime !== 0) contents.set(saved);
  };
}

function saveFields(object: object): () => void {
  const saved = { ...object };
  return () => Object.assign(object, saved);
}

function saveEntries(entries: Record<string, FileNode>): () => void {
  const saved = { ...entries };
  return () => {
    for (const name of Object.keys(entries)) Reflect.deleteProperty(entries, name);
    Object.assign(entries, saved);
  };
}

function saveArray(array: unknown[]): () => void {
  const saved = [...array];
  return () => array.splice(0, array.length, ...saved);
}
