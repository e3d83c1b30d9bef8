import { createHook } from "node:async_hooks";
import childProcess from "node:child_process";
import cluster from "node:cluster";
import crypto from "node:crypto";
import dgram from "node:dgram";
import dns from "node:dns";
import http2 from "node:http2";
import tls from "node:tls";
import workerThreads from "node:worker_threads";
import { enableWithoutPromises } from "./internals.ts";
import { type Patch, patchClass, patchFunction } from "./patches.ts";
import { running } from "./sim-process.ts";

const LOCAL = "or run this system with --on local.";
const HINTS = {
  process: `Make the other program a role of the system, ${LOCAL}`,
  thread: `Do the work on the main thread, ${LOCAL}`,
  protocol: `The simulator carries plain TCP and HTTP/1.1. Use those between nodes, ${LOCAL}`,
  dns: `Look up nodes by name with dns.lookup or dns.resolve4, ${LOCAL}`,
  key: `OpenSSL's randomness cannot be seeded. Load a fixed key, ${LOCAL}`,
  timer: `The function was saved in a variable before the run. Call it through its module or as a global, ${LOCAL}`,
  file: `Clients cannot wait for real files. Read files and import modules before the run, ${LOCAL}`,
} as const;

export const ADDON_HINT = `Use a package that is written in JavaScript or WebAssembly, ${LOCAL}`;

function refused(owner: object, prefix: string, names: readonly string[], hint: string): Patch[] {
  return names.map((name) =>
    patchFunction(owner, name, (process) => process.refuse(`${prefix}.${name}`, hint)),
  );
}

const DNS_QUERIES = Object.keys(dns.promises).filter((name) =>
  /^(resolve(?!4)|reverse|lookupService)/.test(name),
);

/** The types of the real resources that Node.js creates natively. Packages create harmless types of their own. */
const REAL_RESOURCES: readonly (readonly [type: RegExp, what: string, hint: string])[] = [
  [/^(Timeout|Immediate)$/, "a real timer", HINTS.timer],
  [/^(FSREQ|FILEHANDLE|FSEVENTWRAP|STATWATCHER|DIRHANDLE)/, "a real file", HINTS.file],
  [/^(TCP|PIPE|UDP|TLS|HTTP2|JSSTREAM)[A-Z]*$/, "a real socket", HINTS.protocol],
  [/^(GETADDRINFO|GETNAMEINFO|QUERY)[A-Z]*WRAP$/, "a real DNS query", HINTS.dns],
  [/^RANDOMBYTESREQUEST$/, "real randomness", HINTS.timer],
  [/^PROCESSWRAP$/, "a child process", HINTS.process],
  [/^(WORKER|MESSAGEPORT)$/, "a worker thread or a message port", HINTS.thread],
  [/^(?!HTTP)[A-Z0-9]+REQUEST$/, "the real thread pool", `Use the synchronous version, ${LOCAL}`],
];

const verdicts = new Map<string, (typeof REAL_RESOURCES)[number] | null>();

/** Equal hashes do not prove that a run is free of real time, so this catches what no patch covers. */
const detector = createHook({
  init(_id, type) {
    if (running === null || type === "TickObject" || type === "PROMISE") return;
    let found = verdicts.get(type);
    if (found === undefined) {
      found = REAL_RESOURCES.find(([pattern]) => pattern.test(type)) ?? null;
      verdicts.set(type, found);
    }
    // An exception in a hook would end the real process.
    if (found !== null) running.reportEscape(`${found[1]} (${type})`, found[2]);
  },
});

export const ESCAPE_PATCHES: readonly Patch[] = [
  ...refused(
    childProcess,
    "child_process",
    ["spawn", "spawnSync", "exec", "execSync", "execFile", "execFileSync", "fork"],
    HINTS.process,
  ),
  ...refused(cluster, "cluster", ["fork"], HINTS.process),
  ...refused(process, "process", ["dlopen"], ADDON_HINT),
  ...refused(Atomics, "Atomics", ["wait", "waitAsync"], HINTS.thread),
  patchClass(workerThreads, "Worker", (process) =>
    process.refuse("worker_threads.Worker", HINTS.thread),
  ),
  ...refused(dgram, "dgram", ["createSocket"], HINTS.protocol),
  ...refused(tls, "tls", ["connect", "createSecureContext"], HINTS.protocol),
  ...refused(http2, "http2", ["connect", "createServer", "createSecureServer"], HINTS.protocol),
  ...refused(dns, "dns", DNS_QUERIES, HINTS.dns),
  ...refused(dns.promises, "dns.promises", DNS_QUERIES, HINTS.dns),
  ...refused(
    crypto,
    "crypto",
    ["generateKey", "generateKeyPair", "generatePrime"].flatMap((name) => [name, `${name}Sync`]),
    HINTS.key,
  ),
  ...refused(crypto.ECDH.prototype, "ECDH", ["generateKeys"], HINTS.key),
  ...refused(crypto.DiffieHellman.prototype, "DiffieHellman", ["generateKeys"], HINTS.key),
  ...refused(Object.getPrototypeOf(crypto.subtle), "crypto.subtle", ["generateKey"], HINTS.key),
  () => {
    enableWithoutPromises(detector);
    return () => detector.disable();
  },
];
