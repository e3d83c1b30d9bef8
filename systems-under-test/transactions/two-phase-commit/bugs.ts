/** Frequent checkpoints, which expose records that a checkpoint wrongly drops. */
const SMALL_LOG = { "checkpoint-every": "8" };

/** Atomicity violations: a transaction takes effect on only some of its keys. A partial transfer changes the total. */
const PARTIAL_COMMIT = { workload: "dirty-read", seenAs: "fractured-read" };
const PARTIAL_TRANSFER = { workload: "bank", seenAs: "wrong-total" };
/** Isolation violations: two writers read the same version, as if one of them held no locks. */
const NOT_LOCKED = { workload: "lost-update", seenAs: "lost-update" };

/** The planted bugs of two-phase-commit, each with its source. Search for a bug's name to find its code. */
export const TWO_PHASE_BUGS = [
  /**
   * After a crash, the coordinator presumes abort. Mohan, Lindsay and Obermarck force the commit record first
   * ("Transaction management in the R* distributed database management system", TODS 1986).
   */
  {
    name: "decision-before-log",
    summary: "a coordinator sends its commit decision before syncing it to disk",
    found: { seed: 134, as: "decision-not-durable" },
    ...PARTIAL_TRANSFER,
  },
  /** A coordinator that times out must abort (Bernstein, Hadzilacos and Goodman 1987, chapter 7). */
  {
    name: "commit-on-timeout",
    summary: "a coordinator commits when it times out waiting for votes",
    found: { seed: 6, as: "committed-without-votes" },
    ...PARTIAL_COMMIT,
  },
  /** The ready state must survive a crash: Gray, "Notes on data base operating systems", 1978. */
  {
    name: "vote-not-logged",
    summary: "a participant votes yes without writing a prepared record",
    found: { seed: 21, as: "vote-not-durable" },
    ...PARTIAL_COMMIT,
  },
  /** The prepared record must be durable before the vote (Bernstein, Hadzilacos and Goodman 1987, chapter 7). */
  {
    name: "vote-before-sync",
    summary: "a participant votes yes before its prepared record is synced to disk",
    found: { seed: 28, as: "vote-not-durable" },
    ...PARTIAL_COMMIT,
  },
  /**
   * Other transactions can see a partial commit. Citus has similar reads while part of a commit awaits recovery
   * (https://github.com/citusdata/citus/issues/3780).
   */
  {
    name: "locks-released-at-prepare",
    summary: "a participant releases its locks when it votes, before the decision",
    found: { seed: 21, as: "prepared-without-locks" },
    ...NOT_LOCKED,
  },
  /** Presumed commit without the extra logging that it requires (Mohan, Lindsay and Obermarck 1986). */
  {
    name: "recovery-presumes-commit",
    summary: "a coordinator with no record of a transaction reports that it committed",
    found: { seed: 9, as: "committed-undecided" },
    workload: "list-append",
    seenAs: "G1a",
    faults: ["partition"],
  },
  /** A single no vote must abort the transaction (Bernstein, Hadzilacos and Goodman 1987, chapter 7). */
  {
    name: "no-vote-ignored",
    summary: "a coordinator counts a no vote as a yes",
    found: { seed: 21, as: "committed-without-votes" },
    ...PARTIAL_TRANSFER,
  },
  /** A decision is resent until it is acknowledged, so applying it must be idempotent (Gray 1978). */
  {
    name: "commit-applied-twice",
    summary: "a participant applies a resent commit decision a second time",
    found: { seed: 21, as: "applied-twice" },
    workload: "list-append",
    seenAs: "duplicate-elements",
  },
  /**
   * Citus's recover_prepared_transactions() can roll back a transaction that must commit
   * (https://github.com/citusdata/citus/issues/1030).
   */
  {
    name: "participant-decides-alone",
    summary:
      "a participant that voted yes aborts on its own when its first inquiry gets no response",
    found: { seed: 6, as: "decisions-differ" },
    ...PARTIAL_COMMIT,
  },
  /** Two-phase locking also applies to reads (Eswaran, Gray, Lorie and Traiger, CACM 1976). */
  {
    name: "reads-without-locks",
    summary: "reads take no locks",
    found: { seed: 21, as: "prepared-without-locks" },
    workload: "write-skew",
    seenAs: "G2-item",
  },
  /**
   * A recovered in-doubt transaction must reacquire its locks. CUBRID's self-locks did not survive a crash
   * (https://github.com/CUBRID/cubrid/pull/7554).
   */
  {
    name: "locks-lost-on-recovery",
    summary: "a restarted participant does not reacquire the locks of its in-doubt transactions",
    found: { seed: 31, as: "prepared-without-locks" },
    ...NOT_LOCKED,
  },
  /** The log must be kept back to the oldest in-doubt transaction (Mohan et al., "ARIES", TODS 1992). */
  {
    name: "log-truncated-in-doubt",
    summary: "a checkpoint drops the records of prepared transactions",
    found: { seed: 10, as: "prepared-forgotten" },
    ...PARTIAL_TRANSFER,
    settings: SMALL_LOG,
  },
  /** The log must keep a decision until all participants acknowledge it (Mohan, Lindsay and Obermarck 1986). */
  {
    name: "log-truncated-unacknowledged",
    summary: "a checkpoint drops decisions that not all participants have acknowledged",
    found: { seed: 101, as: "decisions-differ" },
    ...PARTIAL_TRANSFER,
    settings: SMALL_LOG,
    faults: ["kill", "power-loss", "partition"],
  },
  /** Only a transaction that has not voted can be wounded (Rosenkrantz, Stearns and Lewis, TODS 1978). */
  {
    name: "prepared-wounded",
    summary: "an older transaction takes the locks of a transaction that has voted yes",
    found: { seed: 21, as: "prepared-without-locks" },
    ...NOT_LOCKED,
  },
  /** After the acknowledgment, the coordinator may forget the decision (Mohan, Lindsay and Obermarck 1986). */
  {
    name: "ack-before-sync",
    summary: "a participant acknowledges a decision before syncing it to disk",
    found: { seed: 12, as: "decisions-differ" },
    ...PARTIAL_TRANSFER,
    faults: ["kill", "power-loss"],
  },
  /**
   * After sending pre-commit, a coordinator must not presume abort, because the participants may have committed without
   * it (Skeen, "Nonblocking commit protocols", SIGMOD 1981).
   */
  {
    name: "pre-commit-not-logged",
    summary:
      "a three-phase coordinator does not log its pre-commit, so it presumes abort after a crash",
    found: { seed: 12, as: "decisions-differ" },
    ...PARTIAL_TRANSFER,
    settings: { protocol: "three-phase", "suspect-after-ms": "300" },
    faults: ["kill", "power-loss"],
  },
] as const;

export type TwoPhaseBug = (typeof TWO_PHASE_BUGS)[number]["name"];
