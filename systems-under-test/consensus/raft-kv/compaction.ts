import type { KeyValueStore } from "../../kit/building-blocks/key-value/key-value-store.ts";
import type { Raft } from "./state.ts";

/**
 * Takes a snapshot and compacts the log once enough entries have been applied (Raft paper, section 7). Memory and disk
 * use then grow with the state, not with its history.
 */
export function compactWhenDue(raft: Raft, machine: KeyValueStore): void {
  const { bugs, env, log, settings, state, storage } = raft;
  const { appliedIndex } = state;
  if (appliedIndex - log.baseIndex < settings.snapshotEvery || storage.savingSnapshot) return;
  const all = [...machine.records()];
  const snapshot = {
    lastIndex: appliedIndex,
    lastTerm: log.termAt(appliedIndex),
    configuration: log.configurationAt(appliedIndex),
    changeCount: machine.changeCount,
    state: bugs.has("snapshot-without-sessions") ? all.filter((record) => "key" in record) : all,
  };
  env.note("snapshot", { lastIndex: appliedIndex, records: snapshot.state.length });
  storage.saveSnapshot(snapshot, () => {});
}
