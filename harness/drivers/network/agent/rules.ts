import { isIPv6 } from "node:net";
import type { DesiredState } from "./protocol.ts";

/** All rules go in this chain, which INPUT and OUTPUT jump to. Docker's own rules are never touched. */
export const CHAIN = "FAULTLINE";

/** Partition rules jump to this chain. It is never replaced, so its counters outlast every change of the rules. */
export const DROP_CHAIN = "FAULTLINE-DROP";

/** Probes come from these ports, above the kernel's ephemeral range, so that they are not counted as system traffic. */
export const PROBE_PORTS = { first: 61_000, count: 2_000 } as const;

export type Family = "ipv4" | "ipv6";

/** The NFQUEUE number of the userspace queue. */
export const QUEUE_NUMBER = 5;

/** The mark on duplicates sent by the queue, which prevents them from being queued again. */
export const COPY_MARK = 0x46;

/**
 * The rules for a state, in order and in the exact format of `iptables -S`, for comparison with what is read back.
 * Incoming packets match by source and outgoing packets by destination, so one chain covers both directions.
 * @param queued whether packets to peers go through the userspace queue.
 */
export function rulesOf(state: DesiredState, queued: boolean): readonly string[] {
  const rules = [
    ...partitionRules(state, "ipv4"),
    ...state.resets.flatMap((address) => [
      `-s ${address}/32 ${RESET_ALL_BUT_RESETS}`,
      `-d ${address}/32 ${RESET_ALL_BUT_RESETS}`,
    ]),
    ...(queued ? [...state.peers, ...(state.services ?? [])] : []).map(
      (address) =>
        `-d ${address}/32 -m mark ! --mark 0x${COPY_MARK.toString(16)} -j NFQUEUE --queue-num ${QUEUE_NUMBER} --queue-bypass`,
    ),
  ];
  return rules.map((rule) => `-A ${CHAIN} ${rule}`);
}

/** The rules for the IPv6 addresses of a state, in the format of `ip6tables -S`. */
export function ipv6RulesOf(state: DesiredState): readonly string[] {
  return partitionRules(state, "ipv6").map((rule) => `-A ${CHAIN} ${rule}`);
}

/** {@link PROBE_PORTS} as iptables writes a range. */
export const PROBE_RANGE = `${PROBE_PORTS.first}:${PROBE_PORTS.first + PROBE_PORTS.count - 1}`;

/** The rules of {@link DROP_CHAIN}. Only the system's own packets reach the last one. */
export function dropChainRules(family: Family): readonly string[] {
  return [
    `-p tcp --sport ${PROBE_RANGE} -j DROP`,
    `-p tcp --dport ${PROBE_RANGE} -j DROP`,
    `-p udp --sport ${PROBE_RANGE} -j DROP`,
    // Probes cause ICMP errors. IPv6 also uses ICMP to find neighbors, which the open direction of a link needs.
    family === "ipv4" ? "-p icmp -j DROP" : "-p ipv6-icmp -j RETURN",
    "-j DROP",
  ].map((rule) => `-A ${DROP_CHAIN} ${rule}`);
}

function partitionRules({ drops, outgoingDrops = [] }: DesiredState, family: Family): string[] {
  const isOfFamily = (address: string): boolean => isIPv6(address) === (family === "ipv6");
  return [
    ...drops.flatMap((drop) => (isOfFamily(drop.from) ? dropRules("-s", drop.from, drop) : [])),
    ...outgoingDrops.flatMap((drop) => (isOfFamily(drop.to) ? dropRules("-d", drop.to, drop) : [])),
  ];
}

/** Matches both source and destination port, because a connection carries data both ways, whichever side opened it. */
function dropRules(
  end: "-s" | "-d",
  address: string,
  { port, what }: Omit<DesiredState["drops"][number], "from">,
): readonly string[] {
  const [bits, filter] = isIPv6(address) ? [128, IPV6_PAYLOAD_FILTER] : [32, PAYLOAD_FILTER];
  const payload =
    what === "payload" ? ` -m bpf --bytecode "${filter.length},${filter.join()}"` : "";
  const incoming = what === "payload" ? [` -p tcp${payload}`, " ! -p tcp"] : [""];
  // Only TCP hides a dropped outgoing packet from the program. Sending a datagram would fail with EPERM.
  const everyPort = end === "-s" ? incoming : [` -p tcp${payload}`];
  const matches =
    port === null
      ? everyPort
      : ["--dport", "--sport"].map((side) => ` -p tcp -m tcp ${side} ${port}${payload}`);
  return matches.map((match) => `${end} ${address}/${bits}${match} -j ${DROP_CHAIN}`);
}

/**
 * A BPF program that matches TCP segments that have a payload. Handshakes and bare acknowledgments pass, because the
 * open direction of a one-way partition would stall without them.
 */
const PAYLOAD_FILTER = [
  "40 0 0 2", // load the packet length
  "2 0 0 0",
  "177 0 0 0", // x = the IP header length
  "80 0 0 12", // the upper half of this byte is the TCP header length in words
  "84 0 0 240",
  "116 0 0 2",
  "12 0 0 0", // the sum of both header lengths
  "7 0 0 0",
  "96 0 0 0",
  "29 0 1 0", // is it equal to the packet length?
  "6 0 0 0",
  "6 0 0 65535",
];

/** The same for IPv6, whose header has 40 bytes and gives the length of what follows. */
const IPV6_PAYLOAD_FILTER = [
  "48 0 0 52", // the TCP header length, as above
  "84 0 0 240",
  "116 0 0 2",
  "7 0 0 0",
  "40 0 0 4", // load the length of the segment
  "29 0 1 0",
  "6 0 0 0",
  "6 0 0 65535",
];

/** Exempts RST packets, so that the resets that these rules generate get through. */
const RESET_ALL_BUT_RESETS =
  "-p tcp -m tcp ! --tcp-flags RST RST -j REJECT --reject-with tcp-reset";

/** Input for `iptables-restore --noflush`: replaces this chain in one transaction and leaves others alone. */
export function restoreText(rules: readonly string[], chain = CHAIN): string {
  return ["*filter", `:${chain} - [0:0]`, ...rules, "COMMIT", ""].join("\n");
}

/** The last line of `iptables -v -S FAULTLINE-DROP`. */
export const DROP_COUNTER = /^-A \S+ -c (\d+) \d+ -j DROP$/m;

/** The number of the system's own packets dropped so far, from the output of `iptables -v -S FAULTLINE-DROP`. */
export function countDropped(listing: string): number {
  return Number(DROP_COUNTER.exec(listing)?.[1] ?? 0);
}

export interface RuleComparison {
  readonly missing: readonly string[];
  readonly unasked: readonly string[];
  readonly inOrder: boolean;
}

/** Compares the requested rules with the output of `iptables -S FAULTLINE`. */
export function compareRules(requested: readonly string[], listing: string): RuleComparison {
  const found = listing.split("\n").filter((line) => line.startsWith(`-A ${CHAIN} `));
  return {
    missing: requested.filter((rule) => !found.includes(rule)),
    unasked: found.filter((rule) => !requested.includes(rule)),
    inOrder: requested.join("\n") === found.join("\n"),
  };
}
