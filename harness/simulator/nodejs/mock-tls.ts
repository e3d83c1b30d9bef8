import https from "node:https";
import net from "node:net";
import tls from "node:tls";
import { assertReachable, tcpOf } from "./hosts.ts";
import { redirectGlobalAgent } from "./internals.ts";
import { type Patch, patchFunction, patchValue, type Simulated } from "./patches.ts";
import type { SimProcess } from "./sim-process.ts";

/** What HTTP clients ask of a TLS socket. */
const TRUSTED = {
  encrypted: true,
  authorized: true,
  authorizationError: null,
  alpnProtocol: "http/1.1",
  getSession: () => undefined,
  isSessionReused: () => false,
  getPeerCertificate: () => ({}),
  getProtocol: () => "TLSv1.3",
  getCipher: () => ({ name: "TLS_AES_256_GCM_SHA384", version: "TLSv1.3" }),
};

/** The OpenSSL inside Node.js takes its keys from the real kernel, and checks certificates by the real clock. */
export function refuseTls(process: SimProcess, what: string): never {
  const advice = process.isClient
    ? "Make the client a clientProgram, which can use TLS in any language, including Node.js. Otherwise, turn TLS off"
    : "Only a mockService can be reached over TLS. Turn TLS off between your nodes";
  return process.refuse(
    what,
    `The TLS of Node.js has randomness that no seed controls. ${advice}, or run this system with --on local.`,
  );
}

/** A mock is reached without encryption, through a socket that reports a successful handshake. */
const connect: Simulated = (process, args) => {
  const options = { ...args.find((it) => typeof it === "object") };
  const port = typeof args[0] === "object" ? options.port : args[0];
  const host = (typeof args[1] === "string" ? args[1] : options.host) ?? "localhost";
  if (options.socket || options.path) refuseTls(process, "TLS");
  const node = assertReachable(process, host, Number(port));
  if (!tcpOf(process).options.mocks?.has(node)) refuseTls(process, `TLS, to ${host}:${port}`);
  const socket = Object.assign(net.connect({ host, port }), TRUSTED);
  const onSecure = args.find((it) => typeof it === "function");
  if (onSecure) socket.once("secureConnect", onSecure);
  if (options.timeout) socket.setTimeout(options.timeout);
  return socket.once("connect", () => socket.emit("secureConnect"));
};

function agentSlot(): { agent: unknown } {
  return { agent: new https.Agent({ keepAlive: true, scheduling: "lifo", timeout: 5_000 }) };
}

export const MOCK_TLS_PATCHES: readonly Patch[] = [
  patchFunction(tls, "connect", connect),
  ...["connect", "_start"].map((name) =>
    patchFunction(tls.TLSSocket.prototype, name, (process) =>
      refuseTls(process, `tls.TLSSocket.${name}`),
    ),
  ),
  redirectGlobalAgent(https, (process) => process.local(agentSlot).agent),
  patchValue(
    https,
    "globalAgent",
    (process) => process.local(agentSlot).agent,
    (process, agent) => {
      process.local(agentSlot).agent = agent;
    },
  ),
];
