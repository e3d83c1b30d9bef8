import type { Env } from "../../../harness/node/program.ts";
import { KeyValueStore } from "../../kit/building-blocks/key-value/key-value-store.ts";
import type { Setup } from "../../kit/program-system.ts";
import type { RaftBug } from "./bugs.ts";
import { Clients } from "./clients.ts";
import { Commit } from "./commit.ts";
import { initialConfiguration } from "./configuration.ts";
import { Election } from "./election.ts";
import { Installation } from "./installation.ts";
import { LeadershipTransfer } from "./leadership-transfer.ts";
import { Membership } from "./membership.ts";
import { PendingChanges } from "./pending.ts";
import { Reads } from "./reads.ts";
import { Replication } from "./replication.ts";
import { Roles } from "./roles.ts";
import type { RaftSettings } from "./settings.ts";
import { initialState, type Raft } from "./state.ts";
import { Storage } from "./storage.ts";

export type RaftSetup = Setup<RaftSettings, RaftBug>;

/** The components of one node, which are connected by callbacks. */
export interface Parts {
  readonly raft: Raft;
  readonly clients: Clients;
  readonly commit: Commit;
  readonly election: Election;
  readonly handover: LeadershipTransfer;
  readonly installation: Installation;
  readonly membership: Membership;
  readonly replication: Replication;
  readonly roles: Roles;
  /** Called when followers have acknowledged entries or heartbeats. */
  readonly onProgress: () => void;
}

export function createParts(env: Env, setup: RaftSetup): Parts {
  const raft = createRaft(env, setup, () => replication.sendNewEntries());
  const onProgress = (): void => {
    commit.advanceAsLeader();
    membership.onProgress();
    handover.onProgress();
    reads.serve();
  };
  const machine = new KeyValueStore();
  const pending = new PendingChanges(env);
  const replication = new Replication(raft);
  const handover = new LeadershipTransfer(raft);
  const reads = new Reads(raft, machine, () => replication.sendHeartbeats());
  const commit = new Commit(raft, machine, (entry, reply) => pending.settle(entry, reply));
  const election: Election = new Election(raft, () => roles.lead());
  const installation = new Installation(raft, (snapshot) => {
    commit.restore(snapshot);
    pending.forgetUpTo(snapshot.lastIndex);
  });
  const stepDown = (): void => {
    // A final heartbeat tells the followers that the new configuration is committed.
    replication.sendHeartbeats();
    roles.stepDown();
  };
  const membership = new Membership(raft, { pending, replication, onProgress, stepDown });
  const onLeadershipLost = (): void => {
    reads.abandon();
    membership.abandon();
    if (raft.bugs.has("fail-on-step-down")) pending.failAll();
  };
  const onTick = (): void => membership.onTick();
  const roles = new Roles(raft, { election, replication, onProgress, onLeadershipLost, onTick });
  const clients = new Clients(raft, { pending, reads, membership, handover, onProgress });
  return {
    raft,
    clients,
    commit,
    election,
    handover,
    installation,
    membership,
    replication,
    roles,
    onProgress,
  };
}

function createRaft(env: Env, { bugs, settings }: RaftSetup, onSyncStarted: () => void): Raft {
  // The lease bugs only have an effect with lease reads.
  const needsLease = bugs.has("lease-without-drift-bound") || bugs.has("lease-over-transfer");
  const initial = initialConfiguration([env.self, ...env.peers], settings.initialMembers);
  const storage = new Storage(env, bugs, initial, onSyncStarted);
  return {
    env,
    settings: { ...settings, leaseReads: settings.leaseReads || needsLease },
    bugs,
    state: initialState(),
    storage,
    log: storage.log,
  };
}
