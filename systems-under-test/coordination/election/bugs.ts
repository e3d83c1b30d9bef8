/** The planted bugs of election, each with its source. */
export const ELECTION_BUGS = [
  /**
   * Elasticsearch nodes with a live master helped elect another, so a partition between only two of three nodes
   * produced two masters (https://github.com/elastic/elasticsearch/issues/2488).
   */
  {
    name: "vote-despite-leader",
    summary:
      "a node votes for a new leader while it still receives heartbeats from the current one",
    found: { seed: 179, as: "two-leaders" },
    settings: { "heartbeat-ms": "200", "patience-ms": "800" },
    faults: ["partition"],
  },
  /** Figure 2 of the Raft paper lists the vote under "persistent state on all servers". */
  {
    name: "vote-not-persisted",
    summary: "votes are not persisted, so a restarted node can vote twice in one term",
    found: { seed: 7, as: "one-leader-a-term" },
  },
  /**
   * Elasticsearch let users configure the quorum size, and clusters with too small a quorum suffered split brain
   * (https://github.com/elastic/elasticsearch/issues/18573).
   */
  {
    name: "quorum-of-half",
    summary: "votes from half of the nodes, rounded down, are enough to elect a leader",
    found: { seed: 4, as: "one-leader-a-term" },
  },
  /** Deposed MongoDB primaries kept serving alongside new ones (Kingsbury, "Jepsen: MongoDB stale reads", 2015). */
  {
    name: "leads-without-majority",
    summary: "a leader does not step down when it loses contact with the majority",
    found: { seed: 36, as: "two-leaders" },
  },
  /**
   * Kubernetes candidates used their own lease duration instead of the leader's
   * (https://github.com/kubernetes/kubernetes/issues/47671).
   */
  {
    name: "lease-too-long",
    summary: "a leader's lease lasts twice as long as its followers honor it",
    found: { seed: 36, as: "two-leaders" },
  },
  /** Raft paper, section 5.1: a leader that learns of a later term steps down immediately. */
  {
    name: "ignores-later-term",
    summary: "a leader ignores replies with a later term, so nodes in that term never follow it",
    found: { seed: 26, as: "no-agreement" },
  },
  /**
   * Two Elasticsearch masters did not detect each other after a partition healed, until one was restarted
   * (https://github.com/elastic/elasticsearch/issues/10935).
   */
  {
    name: "no-step-down",
    summary: "a leader does not step down when it learns of a higher-ranked leader",
    found: { seed: 6, as: "no-agreement" },
    settings: { algorithm: "bully" },
  },
  /** Chang and Roberts 1979: a node is marked as a participant, and the mark is cleared when the election ends. */
  {
    name: "participant-flag-never-cleared",
    summary: "a node never clears its participant flag, so it takes part in only one election",
    found: { seed: 18, as: "no-agreement" },
    settings: { algorithm: "ring" },
  },
] as const;

export type ElectionBug = (typeof ELECTION_BUGS)[number]["name"];
