import { ELECTION_BUGS } from "./bugs/elections.ts";
import { LOG_BUGS } from "./bugs/log.ts";
import { MEMBERSHIP_BUGS } from "./bugs/membership.ts";
import { REPLY_BUGS } from "./bugs/replies.ts";
import { SNAPSHOT_BUGS } from "./bugs/snapshots.ts";

/** The planted bugs of raft-kv. Search for a bug's name to find the code that it changes. */
export const RAFT_BUGS = [
  ...REPLY_BUGS,
  ...ELECTION_BUGS,
  ...LOG_BUGS,
  ...SNAPSHOT_BUGS,
  ...MEMBERSHIP_BUGS,
] as const;

export type RaftBug = (typeof RAFT_BUGS)[number]["name"];
