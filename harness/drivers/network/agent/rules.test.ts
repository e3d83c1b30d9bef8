import { expect, it } from "vitest";
import type { DesiredState } from "./protocol.ts";
import { compareRules, restoreText, rulesOf } from "./rules.ts";

const NONE: DesiredState = {
  drops: [],
  resets: [],
  packet: null,
  bandwidthKbit: null,
  peers: ["10.0.0.11", "10.0.0.12"],
  peerPort: 7000,
};

it("writes a state as one chain, replaced as a whole", () => {
  const drops = [
    { from: "10.0.0.11", port: 7000, what: "everything" },
    { from: "10.0.0.12", port: null, what: "everything" },
  ];
  expect(restoreText(rulesOf({ ...NONE, drops }, false))).toBe(
    [
      "*filter",
      ":FAULTLINE - [0:0]",
      "-A FAULTLINE -s 10.0.0.11/32 -p tcp -m tcp --dport 7000 -j FAULTLINE-DROP",
      "-A FAULTLINE -s 10.0.0.11/32 -p tcp -m tcp --sport 7000 -j FAULTLINE-DROP",
      "-A FAULTLINE -s 10.0.0.12/32 -j FAULTLINE-DROP",
      "COMMIT",
      "",
    ].join("\n"),
  );
});

it("resets both directions, but lets the resets themselves pass", () => {
  const rules = rulesOf({ ...NONE, resets: ["10.0.0.11"] }, false);
  const rest = "-p tcp -m tcp ! --tcp-flags RST RST -j REJECT --reject-with tcp-reset";
  expect(rules).toEqual([
    `-A FAULTLINE -s 10.0.0.11/32 ${rest}`,
    `-A FAULTLINE -d 10.0.0.11/32 ${rest}`,
  ]);
});

it("queues traffic to peers after the drop and reset rules, and skips duplicates", () => {
  const rules = rulesOf({ ...NONE, resets: ["10.0.0.12"] }, true);
  expect(rules.slice(2)).toEqual([
    "-A FAULTLINE -d 10.0.0.11/32 -m mark ! --mark 0x46 -j NFQUEUE --queue-num 5 --queue-bypass",
    "-A FAULTLINE -d 10.0.0.12/32 -m mark ! --mark 0x46 -j NFQUEUE --queue-num 5 --queue-bypass",
  ]);
});

it("detects missing, unexpected and reordered rules", () => {
  const [first = "", second = ""] = rulesOf(NONE, true);
  const requested = [first, second];
  const listing = (rules: readonly string[]) => ["-N FAULTLINE", ...rules, ""].join("\n");
  const same = { missing: [], unasked: [], inOrder: true };
  expect(compareRules(requested, listing(requested))).toEqual(same);
  expect(compareRules([], listing([]))).toEqual(same);
  expect(compareRules(requested, listing([second, first]))).toEqual({ ...same, inOrder: false });
  expect(compareRules(requested, listing([first, "-A FAULTLINE -j DROP"]))).toEqual({
    missing: [second],
    unasked: ["-A FAULTLINE -j DROP"],
    inOrder: false,
  });
});

it("drops only TCP at the sender, and queues packets to Services", () => {
  const outgoingDrops = [{ to: "10.0.0.11", port: null, what: "everything" }];
  expect(rulesOf({ ...NONE, peers: [], outgoingDrops, services: ["10.9.0.1"] }, true)).toEqual([
    "-A FAULTLINE -d 10.0.0.11/32 -p tcp -j FAULTLINE-DROP",
    expect.stringMatching(/-d 10.9.0.1\/32 .* NFQUEUE/),
  ]);
});
