import https from "node:https";
import net from "node:net";
import tls from "node:tls";
import { assertReachable, tcpOf } from "./hosts.ts";
import { redirectGlobalAgent } from "./internals.ts";
import { type Patch, patchFunction, patchValue, type Simulated } from "./patches.ts";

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

/** A mock is reached without encryption, through a socket that reports a successful handshake. */
const connect: Simulated = (process, args) => {
  const options = { ...args.find((it) => typeof it === "object") };
  const port = typeof args[0] === "object" ? options.port : args[0];
  const host = (typeof args[1] === "string" ? args[1] : options.host) ?? "localhost";
  const node = assertReachable(process, host, Number(port));
  if (options.socket || !tcpOf(process).options.mocks?.has(node))
    process.refuse(
      `TLS, to ${host}:${port}`,
      "Only a mockService can be reached over TLS in the simulator. Turn TLS off between your nodes.",
    );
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
