import type Dockerode from "dockerode";
import type { CorruptionVerification, Verification } from "../../../cluster/cluster.ts";
import { assert } from "../../../core/assert.ts";
import { HarnessError, messageOf } from "../../../core/errors.ts";
import type { JsonObject } from "../../../core/values/json.ts";
import type { ClockFile } from "../clock/faulty-clock.ts";
import type { Daemon } from "../daemon.ts";
import { dockerRequest } from "../docker-request.ts";
import type { Labels } from "../labels.ts";
import { CLOCKS_FOLDER, type DiskCorruption, type Space } from "./disk-helper/protocol.ts";
import { type DiskHelper, startDiskHelper } from "./disk-helper-container.ts";
import { volumeMount } from "./volume-mount.ts";

/** The disk of one node, which outlives the containers that the node runs in. */
export interface NodeDisk {
  /** For `HostConfig.Mounts` of the node's next container. Writable by any user. A power loss can change it. */
  readonly mount: Dockerode.MountSettings;
  /**
   * Calls `kill`, which must stop every container that has the disk mounted, then discards all unsynced data. The
   * evidence lists the files that differ from what the node last saw.
   * @param keepsMetadata commit the journal first, so that new names survive without their unsynced data.
   * @throws HarnessError if the disk does not support power loss, or the disk helper fails.
   */
  losePower(kill: () => Promise<unknown>, keepsMetadata?: boolean): Promise<Verification>;
  /**
   * Whether ext4 writes out the data of a file that replaces another one (`auto_da_alloc`). That hides a missing sync,
   * and programs cannot rely on it. It is on at first, and again after each power loss. Changing it syncs the disk.
   */
  setFlushOnRename(isOn: boolean): Promise<void>;
  /** Remembers the contents of all files, for `stale` damage. */
  snapshot(): Promise<void>;
  /** Remembers which blocks exist now, so that corruption can favor those that are written later. */
  markInitialData(): Promise<void>;
  /** Writes files and syncs them. @param files contents in Base64, by relative path. */
  write(files: Readonly<Record<string, string>>): Promise<void>;
  /** Whether the disk has any data that this kind of corruption applies to. */
  canCorrupt(corruption: DiskCorruption): Promise<boolean>;
  /** Corrupts the data of a node that is down. */
  corrupt(corruption: DiskCorruption): Promise<CorruptionVerification>;
  /** Fills the disk and keeps it full until {@link free}. The node can be running, paused or down. */
  fill(): Promise<Verification>;
  /** Idempotent. */
  free(): Promise<Verification>;
}

/** For each disk fault: null if it is supported, otherwise the reason why it is not. */
export interface StorageCapabilities {
  readonly powerLoss: string | null;
  readonly diskFull: string | null;
  readonly corruption: string | null;
}

/** The disks and clock files of all nodes of a run, and the helper container that manages them. */
export interface Disks {
  readonly capabilities: StorageCapabilities;
  /** The read-only volume with the clock files and the I/O agent. */
  readonly shared: Dockerode.MountSettings;
  of(node: string): NodeDisk;
  clockOf(node: string): ClockFile;
  /** Removes everything. Call it after the nodes' containers are gone. Never throws; a sweep finds any leftovers. */
  destroy(): Promise<void>;
}

export interface DisksSpec {
  readonly daemon: Pick<Daemon, "docker" | "isPodman" | "isRootless">;
  readonly image: string;
  readonly labels: Labels;
  readonly nodes: readonly string[];
  readonly runId: string;
  /** The size of a node's disk, including the journal. */
  readonly megabytesOf?: (node: string) => number | undefined;
}

export const DATA_FOLDER = "/data";
const MEGABYTES = 64;

/**
 * Creates a disk for each node: an ext4 file system on a loop device or, if Docker does not allow that, a plain volume,
 * which supports neither power loss nor disk-full.
 * @throws HarnessError if even plain volumes cannot be created.
 */
export async function createDisks(spec: DisksSpec): Promise<Disks> {
  const { megabytesOf, nodes } = spec;
  const onEach = <T>(work: (node: string) => Promise<T>) => Promise.all(nodes.map(work));
  const run: RunDisks = { ...spec, volumes: [] };
  const onPlainVolumes = async (lacking: string) => {
    await onEach((node) => createVolume(run, node, null));
    return open(run, lacking, (helper) => onEach((node) => helper.open(node, null)));
  };
  if (spec.daemon.isRootless) return onPlainVolumes("a rootless daemon cannot use loop devices");
  try {
    return await open(run, null, (helper) =>
      onEach(async (node) =>
        createVolume(run, node, await helper.open(node, megabytesOf?.(node) ?? MEGABYTES)),
      ),
    );
  } catch (thrown) {
    if (!(thrown instanceof HarnessError)) throw thrown;
    // Podman 4 ignores `DeviceCgroupRules`.
    if (spec.daemon.isPodman && /setup loop device|not permitted/.test(thrown.message))
      return onPlainVolumes("Podman did not give the disk helper access to loop devices");
    return onPlainVolumes(`could not create a file system on a loop device: ${thrown.message}`);
  }
}

interface Volume {
  readonly node: string;
  readonly name: string;
  readonly device: string | null;
  /** Why a power loss failed. The file system may be dead, and its device may even belong to another run by now. */
  problem: string | null;
}

interface RunDisks extends DisksSpec {
  /** In the order of creation. Docker cannot change the device of a volume, so a node can have several. */
  readonly volumes: Volume[];
}

/** Cleans up on failure. @param lacking why the disks are plain volumes, or null. */
async function open(
  spec: RunDisks,
  lacking: string | null,
  openDisks: (helper: DiskHelper) => Promise<unknown>,
): Promise<Disks> {
  let helper: DiskHelper | null = null;
  try {
    helper = await startDiskHelper({
      docker: spec.daemon.docker,
      image: spec.image,
      // The daemon may still be removing the helper of a first attempt.
      name: `faultline-${spec.runId}-${lacking === null ? "keeper" : "volume-keeper"}`,
      labels: spec.labels,
      clocks: clocksOf(spec),
      volumes: lacking === null ? null : new Map(spec.volumes.map((it) => [it.node, it.name])),
    });
    await openDisks(helper);
    return disksOf(spec, helper, { powerLoss: lacking, diskFull: lacking, corruption: null });
  } catch (thrown) {
    await helper?.remove();
    await removeVolumes(spec);
    throw thrown;
  }
}

async function createVolume(spec: RunDisks, node: string, device: string | null): Promise<void> {
  const earlier = spec.volumes.filter((it) => it.node === node).length;
  const name = `faultline-${spec.runId}-${node}-data${earlier || ""}`;
  spec.volumes.push({ node, name, device, problem: null });
  const request = spec.daemon.docker.createVolume({
    Name: name,
    Labels: { ...spec.labels },
    Driver: "local",
    ...(device === null ? {} : { DriverOpts: { type: "ext4", device, o: "noatime" } }),
  });
  await dockerRequest(`create volume ${name}`, request);
}

function disksOf(spec: RunDisks, helper: DiskHelper, capabilities: StorageCapabilities): Disks {
  const shared = volumeMount(clocksOf(spec), CLOCKS_FOLDER, { readOnly: true });
  return {
    capabilities,
    shared,
    of: (node) => nodeDisk(spec, node, helper, capabilities),
    clockOf: (node) => ({
      mount: shared,
      path: `${CLOCKS_FOLDER}/${node}`,
      write: (line) => helper.setClock(node, line),
    }),
    async destroy() {
      await helper.remove();
      await removeVolumes(spec);
    },
  };
}

function nodeDisk(
  spec: RunDisks,
  node: string,
  helper: DiskHelper,
  capabilities: StorageCapabilities,
): NodeDisk {
  return {
    get mount() {
      const { name, problem } = volumeOf(spec, node);
      if (problem)
        throw new HarnessError(
          `Cannot use the disk of ${node} after a failed power loss: ${problem}`,
        );
      return volumeMount(name, DATA_FOLDER);
    },
    async losePower(kill, keepsMetadata) {
      assertSupported("power loss", capabilities.powerLoss);
      await kill();
      const volume = volumeOf(spec, node);
      try {
        const { changed, device, isProven, tookMs } = await helper.cutPower(node, keepsMetadata);
        if (device !== volume.device) await createVolume(spec, node, device);
        volume.problem = null;
        return { holds: isProven, evidence: { lost: changed, witnessLost: isProven, tookMs } };
      } catch (thrown) {
        volumeOf(spec, node).problem = messageOf(thrown);
        throw thrown;
      }
    },
    setFlushOnRename: (isOn) => helper.setFlushOnRename(node, isOn),
    snapshot: () => helper.snapshot(node),
    markInitialData: () => helper.markInitialData(node),
    write: (files) => helper.write(node, files),
    canCorrupt: (corruption) => helper.canCorrupt(node, corruption),
    corrupt: (corruption) => helper.corrupt(node, corruption),
    async fill() {
      assertSupported("the disk-full fault", capabilities.diskFull);
      const space = await helper.fill(node);
      return { holds: space.refusal === "ENOSPC", evidence: evidenceOf(space) };
    },
    async free() {
      const space = await helper.free(node);
      return { holds: space.availableBytes > 0, evidence: evidenceOf(space) };
    },
  };
}

function assertSupported(what: string, reason: string | null): void {
  if (reason === null) return;
  throw new HarnessError(`The disks of this Docker daemon do not support ${what}: ${reason}`, {
    hint: "Run `faultline doctor` to see what this Docker daemon supports.",
  });
}

function evidenceOf(space: Space): JsonObject {
  return { ...space };
}

async function removeVolumes(spec: RunDisks): Promise<void> {
  const names = [...spec.volumes.map(({ name }) => name), clocksOf(spec)];
  await Promise.all(
    names.map((name) =>
      dockerRequest(
        `remove volume ${name}`,
        spec.daemon.docker.getVolume(name).remove({ force: true }),
      ).catch(() => {}),
    ),
  );
}

function volumeOf({ volumes }: RunDisks, node: string): Volume {
  const volume = volumes.findLast((it) => it.node === node);
  assert(volume !== undefined, `${node} has a volume`);
  return volume;
}

function clocksOf({ runId }: DisksSpec): string {
  return `faultline-${runId}-clocks`;
}
