/** Frequent leader changes that interrupt commands in progress. */
const MANY_ROUNDS = {
  settings: { "election-timeout-ms": "100" },
  runTimeMs: 2_500,
} as const;

/** The planted bugs of paxos-kv, each with its source. Search for a bug's name to find the code that it changes. */
export const PAXOS_BUGS = [
  /** Lamport 2001, section 2.5: an acceptor must record its promises in stable storage, so that they survive a crash. */
  {
    name: "forget-promise",
    summary: "an acceptor forgets its promises when it restarts",
    found: { seed: 7, as: "vote-against-chosen" },
  },
  /** Lamport 2001, section 2.5: an acceptor records its vote "before actually sending the response". */
  {
    name: "vote-before-sync",
    summary: "promises and votes are sent immediately but synced to disk only every 300 ms",
    found: { seed: 7, as: "vote-against-chosen" },
  },
  /** Lamport 2001, section 2.2, P1a. In fast rounds, acceptors vote for client requests without a proposal. */
  {
    name: "vote-against-promise",
    summary: "an acceptor keeps voting in a round after promising a later one",
    settings: { fast: "true" },
  },
  /**
   * A deposed leader's state can be stale. Chandra, Griesemer and Redstone, "Paxos Made Live" (2007), section 5.2, use
   * leases to prevent this.
   */
  {
    name: "local-read",
    summary:
      "a leader serves reads from its local state without confirming that it is still the leader",
  },
  /**
   * EPaxos used one variable for both the promised and the accepted ballot, and could lose decisions (Sutra, "On the
   * correctness of Egalitarian Paxos", 2020).
   */
  {
    name: "one-ballot-variable",
    summary: "an acceptor reports its earlier votes under the round that it has just promised",
    ...MANY_ROUNDS,
    found: { seed: 16, as: "vote-against-chosen" },
  },
  /** Lamport 2001, section 2.2, P2c: the proposer must use the value of the highest-numbered vote. */
  {
    name: "ignore-highest-round",
    summary: "a new leader proposes any reported value instead of the one from the latest round",
    ...MANY_ROUNDS,
    found: { seed: 16, as: "vote-against-chosen" },
  },
  /** Van Renesse and Altinbuken, "Paxos Made Moderately Complex" (2015), section 2: replicas skip duplicates. */
  {
    name: "duplicate-execution",
    summary: "a command that is chosen in two slots is executed twice",
    settings: { fast: "true", "election-timeout-ms": "100" },
  },
  /** Howard, Malkhi and Spiegelman 2016, section 4: phase 1 and phase 2 quorums must intersect. */
  {
    name: "disjoint-quorums",
    summary:
      "phase 1 needs only a majority while phase 2 needs fewer nodes, so quorums may not intersect",
    settings: { quorums: "flexible" },
    found: { seed: 7, as: "vote-against-chosen" },
  },
  /** Lamport 2006, section 2.2: any two fast quorums and a classic quorum must intersect. */
  {
    name: "small-fast-quorum",
    summary: "a simple majority counts as a quorum in a fast round",
    settings: { fast: "true" },
  },
] as const;

export type PaxosBug = (typeof PAXOS_BUGS)[number]["name"];
