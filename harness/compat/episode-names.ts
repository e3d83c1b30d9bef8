// The hunt stores of 0.4.0 count episodes by their names. Those become ids when a store is read.

const IDS: Readonly<Record<string, string>> = {
  "the leader is isolated": "leader-isolated",
  "the leader is paused": "leader-paused",
  "the leader resumes in isolation": "leader-resumes-isolated",
  "the leader is killed": "leader-killed",
  "a follower lags": "follower-lags",
  "all nodes restart": "all-restart",
  "one fault": "one-fault",
  "one partition": "one-partition",
  "two faults at once": "two-faults",
  "a crash after a rare log line": "crash-after-rare-log",
  "a deposed leader hears nothing": "deposed-leader-isolated",
  "a paused leader resumes behind a partition": "leader-resumes-partitioned",
  "a paused leader resumes to stale responses": "leader-resumes-to-stale-responses",
  "the leader is deposed on slow links": "leader-deposed-on-slow-links",
  "the leader gets no responses": "leader-deaf",
  "the leader fails while a minority lags": "leader-fails-minority-lags",
  "a minority has slow links": "minority-slow-links",
  "a partition on slow links": "partition-on-slow-links",
  "a partition and a pause on slow links": "partition-and-pause-on-slow-links",
  "a few nodes are paused": "minority-paused",
  "all nodes crash during a partition": "all-crash-during-partition",
  "all nodes crash": "all-crash",
  "all nodes lose power briefly": "all-lose-power",
  "a majority crashes": "majority-crashes",
  "a minority crashes": "minority-crashes",
  "a minority loses power during a pause": "minority-loses-power-during-pause",
  "a minority loses power twice": "minority-loses-power-twice",
  "all nodes recover on slow links": "all-recover-on-slow-links",
  "all nodes crash on slow links": "all-crash-on-slow-links",
  "all nodes crash twice": "all-crash-twice",
  "a node restarts twice": "node-restarts-twice",
  "nodes crash again and again": "repeated-crashes",
  "a majority restarts while the rest is down": "majority-restarts-alone",
  "a majority serves before the rest can tell it a decision": "majority-serves-alone",
  "a majority loses messages whose senders then fail": "majority-loses-messages",
  "all nodes restart while a minority lags": "all-restart-minority-lags",
  "a node catches up from the log": "catch-up-from-log",
  "a node needs a snapshot": "catch-up-from-snapshot",
  "a node fails while it gets a snapshot": "failure-during-snapshot",
  "a fault during an admin operation": "fault-during-admin",
  "a node fails during its admin operation": "node-fails-during-admin",
  "an admin operation during a fault": "admin-during-fault",
  "a restart after an admin operation": "restart-after-admin",
  "maintenance under load": "maintenance-under-load",
  "a power loss on a slow disk": "all-lose-power-on-slow-disk",
  "one node loses power on a slow disk": "node-loses-power-on-slow-disk",
  "a crash at an I/O site": "crash-at-io-site",
  "a crash during recovery": "crash-during-recovery",
  "a crash during a failover": "crash-during-failover",
  "clients retry": "client-retries",
  "clients retry after a crash": "client-retries-after-crash",
  "one failure after another": "failure-chain",
};

/** Some names start with another name, so the longest comes first. */
const ANY_NAME = new RegExp(
  Object.keys(IDS)
    .sort((a, b) => b.length - a.length)
    .join("|"),
  "g",
);

export function countsByIds(counts: Readonly<Record<string, number>>): Record<string, number> {
  const renamed: Record<string, number> = {};
  for (const [old, count] of Object.entries(counts)) {
    const key = old.replace(ANY_NAME, (name) => IDS[name] ?? name);
    renamed[key] = (renamed[key] ?? 0) + count;
  }
  return renamed;
}

export function withId<Episode extends { readonly id?: string; readonly name: string }>(
  episode: Episode,
): Episode {
  const id = episode.id ?? IDS[episode.name];
  return id === undefined ? episode : { ...episode, id };
}
