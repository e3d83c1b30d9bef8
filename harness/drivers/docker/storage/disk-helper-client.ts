import type { CorruptionVerification } from "../../../cluster/cluster.ts";
import { type HelperStreams, RequestLine } from "../../common/requests/request-line.ts";
import {
  corruptedSchema,
  corruptibleSchema,
  type DiskCorruption,
  type DiskHelperRequest,
  doneSchema,
  openedSchema,
  type PowerCut,
  powerCutSchema,
  type Space,
  spaceSchema,
} from "./disk-helper/protocol.ts";

/** The controller's client for the disk helper. Methods reject with a HarnessError if the helper exits. */
export interface DiskHelperClient {
  /** Creates the node's disk and returns its loop device. If `megabytes` is null, uses the existing folder. */
  open(node: string, megabytes: number | null): Promise<string | null>;
  cutPower(node: string, keepsMetadata?: boolean): Promise<PowerCut>;
  setFlushOnRename(node: string, isOn: boolean): Promise<void>;
  snapshot(node: string): Promise<void>;
  markInitialData(node: string): Promise<void>;
  write(node: string, files: Readonly<Record<string, string>>): Promise<void>;
  fill(node: string): Promise<Space>;
  free(node: string): Promise<Space>;
  canCorrupt(node: string, corruption: DiskCorruption): Promise<boolean>;
  corrupt(node: string, corruption: DiskCorruption): Promise<CorruptionVerification>;
  setClock(node: string, line: string): Promise<void>;
  /** Closes the helper's input, which makes it release all disks and exit. Never throws. */
  close(): void;
}

/** Long enough for the disk helper to copy a disk. */
const DEADLINE_MS = 35_000;

export function connectDiskHelper(streams: HelperStreams): DiskHelperClient {
  const name = "The disk helper";
  const line = new RequestLine<DiskHelperRequest>(streams, { name, deadlineMs: DEADLINE_MS });
  return {
    open: async (node, megabytes) =>
      (await line.ask(openedSchema, { op: "open", node, megabytes })).device,
    cutPower: (node, keepsMetadata = false) =>
      line.ask(powerCutSchema, { op: "cut-power", node, keepsMetadata }),
    setFlushOnRename: async (node, isOn) =>
      void (await line.ask(doneSchema, { op: "flush-on-rename", node, isOn })),
    snapshot: async (node) => void (await line.ask(doneSchema, { op: "snapshot", node })),
    markInitialData: async (node) =>
      void (await line.ask(doneSchema, { op: "mark-initial-data", node })),
    write: async (node, files) => void (await line.ask(doneSchema, { op: "write", node, files })),
    fill: (node) => line.ask(spaceSchema, { op: "fill", node }),
    free: (node) => line.ask(spaceSchema, { op: "free", node }),
    canCorrupt: async (node, corruption) =>
      (await line.ask(corruptibleSchema, { op: "can-corrupt", node, corruption })).canCorrupt,
    corrupt: (node, corruption) => line.ask(corruptedSchema, { op: "corrupt", node, corruption }),
    setClock: async (node, text) =>
      void (await line.ask(doneSchema, { op: "set-clock", node, line: text })),
    close: () => line.close(),
  };
}
