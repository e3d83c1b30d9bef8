/** Frequent view changes, so that each view has to recover unfinished work from the previous one. */
const MANY_VIEWS = {
  settings: { "request-timeout-ms": "100" },
  runTimeMs: 2_500,
} as const;

/** Frequent view changes with a Byzantine node and partitions. */
const WITH_BYZANTINE_NODE = { ...MANY_VIEWS, faults: ["byzantine", "partition"] } as const;

/** The planted bugs of pbft-kv, each with its source. Search for a bug's name to find the code that it changes. */
export const PBFT_BUGS = [
  /**
   * Any two quorums must share an honest node (Castro and Liskov 1999, section 4.2). Abraham et al. analyze quorum
   * flaws of FaB Paxos in "Revisiting Fast Practical Byzantine Fault Tolerance" (2017).
   */
  {
    name: "small-quorum",
    summary: "f + 1 nodes count as a quorum instead of 2f + 1",
    ...WITH_BYZANTINE_NODE,
  },
  /** Section 4.2: the prepare phase orders requests within a view. Only the commit phase orders them across views. */
  {
    name: "no-commit-phase",
    summary: "a batch is executed as soon as it is prepared, without the commit phase",
    ...MANY_VIEWS,
    faults: ["partition", "packet"],
    found: { seed: 8, as: "executed-differently" },
  },
  /** Section 4.2: a backup accepts one pre-prepare for a view and a sequence number. */
  {
    name: "second-proposal",
    summary: "a backup accepts a second pre-prepare for the same view and sequence number",
    ...WITH_BYZANTINE_NODE,
    settings: { "request-timeout-ms": "200" },
    found: { seed: 6, as: "prepared-differently" },
  },
  /** Section 4.4: a view-change message includes a certificate for each prepared request. */
  {
    name: "unverified-view-change",
    summary: "a view change accepts prepared batches without checking their signatures",
    ...WITH_BYZANTINE_NODE,
    found: { seed: 25, as: "nonlinearizable" },
  },
  /** Section 4.3: a checkpoint is proven by 2f + 1 signatures. */
  {
    name: "unverified-checkpoint",
    summary: "a lagging node installs a checkpoint that no quorum has signed",
    ...WITH_BYZANTINE_NODE,
  },
  /** Section 2: with f Byzantine nodes, no single node can be trusted. */
  {
    name: "trust-one-peer",
    summary: "a lagging node trusts a single peer about which batches were committed",
    ...WITH_BYZANTINE_NODE,
  },
  /** Section 5.1.3: an unordered read needs 2f + 1 matching replies. */
  {
    name: "unordered-reads",
    summary:
      "nodes serve reads from local state without ordering them, and clients accept f + 1 replies",
  },
  /** A node that forgets its votes in a crash can contradict them, which is equivalent to Byzantine behavior. */
  {
    name: "vote-before-sync",
    summary: "votes are sent immediately but synced to disk only every 300 ms",
    ...MANY_VIEWS,
    faults: ["power-loss"],
    faultTargets: { "power-loss": ["all", "majority"] },
  },
] as const;

export type PbftBug = (typeof PBFT_BUGS)[number]["name"];
