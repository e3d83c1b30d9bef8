import type { DesiredState } from "./protocol.ts";

/** All rules go in this chain, which INPUT and OUTPUT jump to. Docker's own rules are never touched. */
export const CHAIN = "FAULTLINE";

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
    ...state.drops.flatMap(dropRules),
    ...state.resets.flatMap((address) => [
      `-s ${address}/32 ${RESET_ALL_BUT_RESETS}`,
      `-d ${address}/32 ${RESET_ALL_BUT_RESETS}`,
    ]),
    ...(queued ? state.peers : []).map(
      (address) =>
        `-d ${address}/32 -m mark ! --mark 0x${COPY_MARK.toString(16)} -j NFQUEUE --queue-num ${QUEUE_NUMBER} --queue-bypass`,
    ),
  ];
  return rules.map((rule) => `-A ${CHAIN} ${rule}`);
}

/** Matches both source and destination port, because a connection carries data both ways, whichever side opened it. */
function dropRules({ from, port, what }: DesiredState["drops"][number]): readonly string[] {
  const match =
    what === "payload"
      ? ` -m bpf --bytecode "${PAYLOAD_FILTER.length},${PAYLOAD_FILTER.join()}"`
      : "";
  if (port === null) return [`-s ${from}/32 ${what === "payload" ? `-p tcp${match} ` : ""}-j DROP`];
  return ["--dport", "--sport"].map(
    (side) => `-s ${from}/32 -p tcp -m tcp ${side} ${port}${match} -j DROP`,
  );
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

/** Exempts RST packets, so that the resets that these rules generate get through. */
const RESET_ALL_BUT_RESETS =
  "-p tcp -m tcp ! --tcp-flags RST RST -j REJECT --reject-with tcp-reset";

/** Input for `iptables-restore --noflush`: replaces this chain in one transaction and leaves others alone. */
export function restoreText(rules: readonly string[], chain = CHAIN): string {
  return ["*filter", `:${chain} - [0:0]`, ...rules, "COMMIT", ""].join("\n");
}

/** The number of packets that partition rules dropped, from the output of `iptables -v -S FAULTLINE`. */
export function countDropped(listing: string): number {
  const counts = listing.matchAll(/ -c (\d+) \d+ -j DROP$/gm);
  return [...counts].reduce((sum, [, packets]) => sum + Number(packets), 0);
}

export interface RuleComparison {
  readonly missing: readonly string[];
  readonly unasked: readonly string[];
  readonly inOrder: boolean;
}

/** Compares the requested rules with the output of `iptables -S FAULTLINE`. */
export function compareRules(requested: readonly string[], listing: string): RuleComparison {
  const found = listing.split("\n").filter((line) => line.startsWith("-A "));
  return {
    missing: requested.filter((rule) => !found.includes(rule)),
    unasked: found.filter((rule) => !requested.includes(rule)),
    inOrder: requested.join("\n") === found.join("\n"),
  };
}
