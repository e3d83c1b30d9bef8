import dns from "node:dns";
import { isIP } from "node:net";
import os from "node:os";
import { nextTick } from "node:process";
import { assert } from "../../core/assert.ts";
import { ANY, LOOPBACK, type Port, type Tcp } from "../tcp/tcp.ts";
import { type Patch, patchFunction } from "./patches.ts";
import type { SimProcess, Simulation } from "./sim-process.ts";

const LOOKUP_US = 100;

const networks = new WeakMap<Simulation, Tcp>();

/** Connects the sockets of a simulation's processes to `tcp`. */
export function useNetwork(simulation: Simulation, tcp: Tcp): void {
  networks.set(simulation, tcp);
}

export function networkOf(simulation: Simulation): Tcp {
  const tcp = networks.get(simulation);
  assert(tcp !== undefined, () => "the simulation has no network");
  return tcp;
}

export function tcpOf({ simulation }: SimProcess): Tcp {
  return networkOf(simulation);
}

/** The node that a name or an IP address stands for. Refuses every other host. */
export function hostNamed(process: SimProcess, name: string, port?: Port): string {
  const tcp = tcpOf(process);
  if (tcp.options.hosts.has(name)) return name;
  const lower = name.toLowerCase();
  if (LOOPBACK.test(lower) || ANY.test(lower)) return process.machine.node;
  const hosts = [...tcp.options.hosts.keys()];
  const found = hosts.find((host) => host.toLowerCase() === lower || tcp.ipOf(host) === name);
  const mock = [...(tcp.options.mocks ?? [])].find(([, names]) => names.includes(lower))?.[0];
  return found ?? mock ?? refuseHost(process, port === undefined ? name : `${name}:${port}`);
}

function refuseHost(process: SimProcess, address: string): never {
  const hosts = [...tcpOf(process).options.hosts.keys()].slice(0, -1).join(", ");
  const outside = /^((?:[\w-]+\.)+[a-z]+)(:\d+)?$/i.exec(address)?.[1];
  const advice = outside
    ? `To stand in for an outside service, add a role such as mockService({ host: "${outside}" }).`
    : "Take their addresses from the definition, and add a role for each service that they need.";
  return process.refuse(
    `a real socket, to ${address}`,
    `Only the nodes exist in the simulator: ${hosts}. ${advice}`,
    "outside-host",
  );
}

/** Returns the node at this address. An undeclared local port without a listener can only mean a real server. */
export function assertReachable(process: SimProcess, name: string, port: Port): string {
  const tcp = tcpOf(process);
  const host = hostNamed(process, name, port);
  const isKnown = (): boolean =>
    tcp.options.hosts.get(host)?.includes(Number(port)) || tcp.usedPorts.has(`${host} ${port}`);
  // Programs probe for Unix sockets, and get ENOENT if the node has none.
  if (host !== process.machine.node || typeof port === "string" || isKnown()) return host;
  return refuseHost(process, `${name}:${port}`);
}

function addressOf(process: SimProcess, name: string): dns.LookupAddress {
  const family = isIP(name);
  if (family !== 0) return { address: name, family };
  const host = hostNamed(process, name);
  return { address: LOOPBACK.test(name) ? "127.0.0.1" : tcpOf(process).ipOf(host), family: 4 };
}

function response<T>(process: SimProcess, value: T): Promise<T> {
  return new Promise((resolve) => process.schedule(LOOKUP_US, "dns", () => resolve(value)));
}

/** Nodes have no IPv6 addresses. */
function noIpv6Error(process: SimProcess, hostname: string): Error {
  hostNamed(process, hostname);
  const details = { code: dns.NODATA, syscall: "queryAaaa", hostname };
  return Object.assign(new Error(`queryAaaa ENODATA ${hostname}`), details);
}

function interfacesOf(process: SimProcess): NodeJS.Dict<os.NetworkInterfaceInfo[]> {
  const at = (address: string, internal: boolean): os.NetworkInterfaceInfo[] => [
    {
      address,
      internal,
      family: "IPv4",
      netmask: "255.0.0.0",
      mac: "00:00:00:00:00:00",
      cidr: `${address}/8`,
    },
  ];
  return { lo: at("127.0.0.1", true), eth0: at(tcpOf(process).ipOf(process.machine.node), false) };
}

export const HOST_PATCHES: readonly Patch[] = [
  patchFunction(os, "networkInterfaces", interfacesOf),
  patchFunction(dns, "lookup", (process, [name, options, done = options]) => {
    const found = addressOf(process, name);
    const result = options?.all ? [[found]] : [found.address, found.family];
    if (isIP(name)) nextTick(done, null, ...result);
    else process.schedule(LOOKUP_US, "dns", () => done(null, ...result));
  }),
  patchFunction(dns, "resolve4", (process, [name, options, done = options]) => {
    const { address } = addressOf(process, name);
    process.schedule(LOOKUP_US, "dns", () => done(null, [address]));
  }),
  patchFunction(dns, "resolve6", (process, [name, options, done = options]) => {
    const error = noIpv6Error(process, name);
    process.schedule(LOOKUP_US, "dns", () => done(error));
  }),
  patchFunction(dns.promises, "resolve6", async (process, [name]) => {
    throw await response(process, noIpv6Error(process, name));
  }),
  patchFunction(dns.promises, "lookup", async (process, [name, options]) =>
    response(process, options?.all ? [addressOf(process, name)] : addressOf(process, name)),
  ),
  patchFunction(dns.promises, "resolve4", async (process, [name]) =>
    response(process, [addressOf(process, name).address]),
  ),
];
