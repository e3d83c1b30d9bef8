import { folderIo } from "./disk-io.ts";
import { DiskSpace } from "./disk-space.ts";
import { type DiskFailure, openFileDisk } from "./file-disk.ts";
import type { NodeSettings } from "./node-settings.ts";
import { type OpenedStore, openMemoryStore } from "./record-store.ts";

/** A node's disk, with controls for injecting faults. */
export interface NodeDisk extends OpenedStore {
  readonly space: DiskSpace;
  /** Whether a test write succeeds. */
  canWrite(): boolean;
  /** Lets only this many more syncs complete. Later syncs never call back. */
  stall(afterSyncs: number): void;
}

/** Opens the disk in the settings' data folder, or an in-memory disk if there is no folder. */
export function openNodeDisk(
  settings: NodeSettings,
  onFailure: (failure: DiskFailure) => void,
): NodeDisk {
  const disk = openFilesOrMemory(settings, onFailure);
  const { store } = disk;
  let syncsLeft = Number.POSITIVE_INFINITY;
  return {
    ...disk,
    store: {
      encode: (record) => store.encode(record),
      append: (file, record) => store.append(file, record),
      overwrite: (file, records) => store.overwrite(file, records),
      sync: (done) => {
        if (syncsLeft-- > 0) store.sync(done);
      },
    },
    stall: (afterSyncs) => {
      syncsLeft = afterSyncs;
    },
  };
}

function openFilesOrMemory(
  { dataFolder, diskFull, durableMarks = false }: NodeSettings,
  onFailure: (failure: DiskFailure) => void,
): Omit<NodeDisk, "stall"> {
  const space = new DiskSpace(diskFull);
  if (dataFolder === null) return { ...openMemoryStore(space), space, canWrite: () => !space.full };
  const io = folderIo({ folder: dataFolder, space, marked: durableMarks });
  return { ...openFileDisk(io, onFailure), space, canWrite: () => io.canWrite() };
}
