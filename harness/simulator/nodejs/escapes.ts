import { createHook } from "node:async_hooks";
import childProcess from "node:child_process";
import cluster from "node:cluster";
import crypto from "node:crypto";
import dgram from "node:dgram";
import dns from "node:dns";
import http2 from "node:http2";
import inspector from "node:inspector";
import os from "node:os";
import tls from "node:tls";
import tty from "node:tty";
import v8 from "node:v8";
import workerThreads from "node:worker_threads";
import type { Substitutes } from "../engine/incarnation.ts";
import { enableWithoutPromises } from "./internals.ts";
import { type Patch, patchClass, patchFunction } from "./patches.ts";
import { running, type SimProcess } from "./sim-process.ts";

const LOCAL = "or run this system with --on local.";
const HINTS = {
  process: `Make the other program a role of the system, ${LOCAL}`,
  thread: `Do the work on the main thread, ${LOCAL}`,
  channel: `Use a MessageChannel, ${LOCAL}`,
  machine: `It would reach the real machine. Turn off the feature that needs it, ${LOCAL}`,
  protocol: `Simulated Node.js code has plain TCP and HTTP/1.1. Use those, or a clientProgram for a binary, ${LOCAL}`,
  dns: `Look up nodes by name with dns.lookup or dns.resolve4, ${LOCAL}`,
  key: `OpenSSL's randomness cannot be seeded. Load a fixed key, ${LOCAL}`,
  random: `A package saved a function of node:crypto before Faultline was loaded. Import "faultline" before that package, ${LOCAL}`,
  timer: `The function was saved in a variable before the run. Call it through its module or as a global, ${LOCAL}`,
  file: `Clients cannot wait for real files. Read files and import modules before the run, make a migration a role with \`once: true\`, ${LOCAL}`,
} as const;

/** @param mayBeProbe whether modules often try the API as they load, and do without it if it fails. */
function refused(
  owner: object,
  prefix: string,
  names: readonly string[],
  hint: string,
  mayBeProbe = false,
): Patch[] {
  return names.map((name) =>
    patchFunction(owner, name, (process) => {
      const isProbe = mayBeProbe && process.importing.length > 0;
      return process.refuse(`${prefix}.${name}`, hint, isProbe ? "optional" : "unsupported");
    }),
  );
}

function refusedClass(owner: object, prefix: string, name: string, hint: string): Patch {
  return patchClass(owner, name, (process) => process.refuse(`${prefix}.${name}`, hint));
}

const HARMLESS_BINDINGS = /^(buffer|config|constants|http_parser|natives|util|uv)$/;

/** Every use of these modules would reach the real machine, but loading them must work. */
export function refusedModules(process: SimProcess): Substitutes {
  const refusing = (name: string, members: readonly string[]) => () =>
    Object.fromEntries(
      members.map((member) => [
        member,
        new Proxy(class {}, {
          construct: () => refuse(name, member),
          apply: () => refuse(name, member),
        }),
      ]),
    );
  const refuse = (name: string, member: string): never =>
    process.refuse(`${name}.${member}`, HINTS.machine);
  return {
    wasi: refusing("wasi", ["WASI"]),
    repl: refusing("repl", ["start", "REPLServer"]),
    trace_events: refusing("trace_events", ["createTracing", "getEnabledCategories"]),
    "node:test": refusing("node:test", ["run", "test", "it", "describe", "suite"]),
  };
}

const DNS_QUERIES = Object.keys(dns.promises).filter((name) =>
  /^(resolve(?![46])|reverse|lookupService)/.test(name),
);

/** The types of the real resources that Node.js creates natively. Packages create harmless types of their own. */
const REAL_RESOURCES: readonly (readonly [type: RegExp, what: string, hint: string])[] = [
  [/^(Timeout|Immediate)$/, "a real timer", HINTS.timer],
  [/^(FSREQ|FILEHANDLE|FSEVENTWRAP|STATWATCHER|DIRHANDLE)/, "a real file", HINTS.file],
  [/^(TCP|PIPE|UDPSEND|HTTP2)[A-Z]*$/, "a real socket", HINTS.protocol],
  [/^(GETADDRINFO|GETNAMEINFO|QUERY)[A-Z]*WRAP$/, "a real DNS query", HINTS.dns],
  [/^RANDOMBYTESREQUEST$/, "real randomness", HINTS.random],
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
    true,
  ),
  ...refused(childProcess.ChildProcess.prototype, "ChildProcess", ["spawn"], HINTS.process),
  ...refused(cluster, "cluster", ["fork"], HINTS.process),
  ...refused(
    process,
    "process",
    ["execve", "reallyExit", "_kill", "setuid", "setgid", "seteuid", "setegid"],
    HINTS.machine,
  ),
  patchFunction(process, "binding", (process, [name], self, original) =>
    HARMLESS_BINDINGS.test(name)
      ? original.call(self, name)
      : process.refuse(`process.binding("${name}")`, HINTS.machine, "optional"),
  ),
  ...refused(process.report, "process.report", ["writeReport"], HINTS.machine),
  ...refused(os, "os", ["setPriority"], HINTS.machine),
  ...refused(
    v8,
    "v8",
    [
      "writeHeapSnapshot",
      "getHeapSnapshot",
      "setHeapSnapshotNearHeapLimit",
      "takeCoverage",
      "setFlagsFromString",
    ],
    HINTS.machine,
    true,
  ),
  ...refused(inspector, "inspector", ["open", "waitForDebugger"], HINTS.machine, true),
  ...refused(
    inspector.Session.prototype,
    "inspector.Session",
    ["connect", "connectToMainThread"],
    HINTS.machine,
    true,
  ),
  ...["ReadStream", "WriteStream"].map((name) => refusedClass(tty, "tty", name, HINTS.machine)),
  patchFunction(tty, "isatty", () => false),
  // Only the client still sees the real class.
  refusedClass(workerThreads, "worker_threads", "Worker", HINTS.thread),
  ...[workerThreads, globalThis].map((it) =>
    refusedClass(it, "worker_threads", "BroadcastChannel", HINTS.channel),
  ),
  ...refused(dgram.Socket.prototype, "dgram.Socket", ["bind", "connect", "send"], HINTS.protocol),
  ...refused(tls.Server.prototype, "tls.Server", ["listen"], HINTS.protocol),
  ...[dns, dns.promises].flatMap(({ Resolver }) =>
    refused(
      Resolver.prototype,
      "dns.Resolver",
      [...DNS_QUERIES, "resolve4", "resolve6"],
      HINTS.dns,
    ),
  ),
  ...refused(http2, "http2", ["createServer", "createSecureServer"], HINTS.protocol),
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
