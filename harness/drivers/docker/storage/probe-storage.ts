import { messageOf } from "../../../core/errors.ts";
import { dockerRequest } from "../docker-request.ts";
import { labelsOf } from "../labels.ts";
import {
  createDisks,
  DATA_FOLDER,
  type Disks,
  type DisksSpec,
  type StorageCapabilities,
} from "./node-disk.ts";

/**
 * Finds out which disk faults work here by trying them on a temporary disk: a program writes a file, syncs it, and
 * appends to it. Takes about two seconds and leaves nothing behind.
 * @param runId the id of a trial run (see `inTrialRun`).
 * @throws HarnessError if the daemon cannot run the probe containers.
 */
export async function probeStorage(
  daemon: DisksSpec["daemon"],
  image: string,
  runId: string,
): Promise<StorageCapabilities> {
  const probe = { daemon, image, labels: labelsOf(runId), runId };
  const disks = await createDisks({ ...probe, nodes: [NODE], megabytesOf: () => 16 });
  try {
    const { powerLoss, diskFull, corruption } = disks.capabilities;
    if (powerLoss !== null && diskFull !== null) return disks.capabilities;
    return {
      powerLoss: powerLoss ?? (await tryPowerLoss(probe, disks).catch(messageOf)),
      diskFull: diskFull ?? (await tryToFill(disks).catch(messageOf)),
      corruption,
    };
  } finally {
    await disks.destroy();
  }
}

const NODE = "probe";
/** Writes and syncs a file, then appends to it without syncing. */
const WRITER = `
  const fs = require("node:fs");
  const fd = fs.openSync("${DATA_FOLDER}/file", "a");
  fs.writeSync(fd, "synced");
  fs.fsyncSync(fd);
  fs.writeSync(fd, " and more");
`;

async function tryPowerLoss(probe: Omit<DisksSpec, "nodes">, disks: Disks): Promise<string | null> {
  const { docker } = probe.daemon;
  const disk = disks.of(NODE);
  const name = `faultline-${probe.runId}-probe`;
  const request = docker.createContainer({
    name,
    Image: probe.image,
    Labels: { ...probe.labels },
    Entrypoint: ["node"],
    Cmd: ["-e", WRITER],
    HostConfig: { NetworkMode: "none", CapDrop: ["ALL"], Mounts: [disk.mount] },
  });
  const container = await dockerRequest(`create container ${name}`, request);
  try {
    await dockerRequest(`start ${name}`, container.start());
    const { StatusCode } = await dockerRequest(`wait for ${name}`, container.wait());
    if (StatusCode !== 0) return `a program could not write to the disk (exit code ${StatusCode})`;
    const { evidence } = await disk.losePower(async () => {});
    const lost = JSON.stringify(evidence);
    const isLost = lost.includes('"bytesBefore":15') && lost.includes('"bytesAfter":6');
    return isLost
      ? null
      : `a 15-byte file with 6 synced bytes should shrink to 6 bytes, but the result was: ${lost}`;
  } finally {
    await dockerRequest(`remove ${name}`, container.remove({ force: true, v: true })).catch(
      () => {},
    );
  }
}

async function tryToFill(disks: Disks): Promise<string | null> {
  const { holds, evidence } = await disks.of(NODE).fill();
  return holds ? null : `the disk did not become full: ${JSON.stringify(evidence)}`;
}
