import { copyFileSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import {
  blockHashesIn,
  canCorruptServerFiles,
  corruptServerFiles,
} from "../../../../cluster/server/data-files/corruption.ts";
import { Snapshot } from "../../../../cluster/server/data-files/snapshot.ts";
import { assert, assertNever } from "../../../../core/assert.ts";
import type { Json } from "../../../../core/values/json.ts";
import { recordFiles } from "../../../../node/durable-length.ts";
import { canCorruptFiles, corruptRecordFiles } from "../../../common/file-corruption.ts";
import { serveRequests } from "../../../common/requests/serve-requests.ts";
import { run } from "./commands.ts";
import { Disk } from "./disk.ts";
import {
  CLOCKS_FOLDER,
  DISKS_FOLDER,
  type DiskHelperRequest,
  IO_PROGRAM,
  requestSchema,
} from "./protocol.ts";

/** The disk helper manages the disks and clock files of one run. It exits when the controller closes its input. */

const disks = new Map<string, Disk>();
const snapshots = new Map<string, Snapshot>();
const initialData = new Map<string, ReadonlySet<string>>();

copyFileSync(`/usr/local/bin/${IO_PROGRAM}`, path.join(CLOCKS_FOLDER, IO_PROGRAM));
serveRequests({
  requestSchema,
  laneOf: ({ node }) => node,
  perform,
  async end(lanes) {
    await Promise.all(lanes.values());
    await Promise.all([...disks.values()].map((disk) => disk.close()));
  },
});

async function perform(request: DiskHelperRequest): Promise<Json> {
  const { op, node } = request;
  const disk = disks.get(node) ?? new Disk(path.join(DISKS_FOLDER, node));
  disks.set(node, disk);
  switch (op) {
    case "open":
      if (request.megabytes !== null) return { device: await disk.create(request.megabytes) };
      disk.adopt();
      return { device: null };
    case "cut-power":
      return { ...(await disk.cutPower(request.keepsMetadata)) };
    case "flush-on-rename":
      await disk.setFlushOnRename(request.isOn);
      return {};
    case "snapshot":
      snapshots.set(node, new Snapshot(disk.folder));
      return {};
    case "mark-initial-data":
      initialData.set(node, blockHashesIn(disk.folder));
      return {};
    case "write":
      for (const [name, content] of Object.entries(request.files)) {
        const file = path.join(disk.folder, name);
        mkdirSync(path.dirname(file), { recursive: true });
        writeFileSync(file, content, "base64");
      }
      await run("sync", "-f", disk.folder);
      return {};
    case "fill":
      await disk.ballast.fill();
      return { ...disk.ballast.space() };
    case "free":
      await disk.ballast.free();
      return { ...disk.ballast.space() };
    case "can-corrupt":
      if (request.corruption.kind === "stale") return { canCorrupt: snapshotOf(node).isStale() };
      return {
        canCorrupt: (isThirdParty(disk) ? canCorruptServerFiles : canCorruptFiles)(
          disk.folder,
          request.corruption,
        ),
      };
    case "corrupt":
      if (request.corruption.kind === "stale")
        return { ...snapshotOf(node).restoreChunk(request.corruption.seed) };
      return isThirdParty(disk)
        ? { ...corruptServerFiles(disk.folder, request.corruption, initialData.get(node)) }
        : { ...corruptRecordFiles(disk.folder, request.corruption) };
    case "set-clock":
      setClock(node, request.line);
      return {};
    default:
      return assertNever(request);
  }
}

function snapshotOf(node: string): Snapshot {
  const snapshot = snapshots.get(node);
  assert(snapshot !== undefined, `${node} has a snapshot`);
  return snapshot;
}

/** Built-in nodes store all their data in record files, so a disk without any belongs to a third-party server. */
function isThirdParty({ folder }: Disk): boolean {
  return recordFiles(folder).length === 0;
}

/** Replaces the file atomically, so that a reader sees either the old line or the new one. */
function setClock(node: string, line: string): void {
  const file = path.join(CLOCKS_FOLDER, node);
  mkdirSync(CLOCKS_FOLDER, { recursive: true });
  writeFileSync(`${file}.new`, `${line}\n`);
  renameSync(`${file}.new`, file);
}
