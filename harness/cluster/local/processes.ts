import { existsSync } from "node:fs";
import type { Session } from "../../client/client.ts";
import type { NodeId } from "../../core/ids.ts";
import { dropUnsynced } from "../../node/durable-length.ts";
import type { Processes, Verification } from "../cluster.ts";
import { canCorruptFiles, corruptRecordFiles } from "../common/file-corruption.ts";
import { askToStallDisk } from "../common/node-requests.ts";
import { unable } from "./capabilities.ts";
import type { LocalNode } from "./local-node.ts";
import { dataFolderOf, type LocalClusterOptions } from "./options.ts";

export interface LocalProcessesOptions {
  readonly member: (node: NodeId) => LocalNode;
  /** Sends a restarted node its setup message. @throws if the node does not accept it. */
  readonly introduce: (node: NodeId) => Promise<void>;
  /** The session for requests to node hosts. */
  readonly control: Session;
  /** The nodes that use the upgraded version from their next start. */
  readonly upgraded: Set<NodeId>;
}

/** Process faults for child processes, and disk faults for their data folders. */
export function localProcesses(
  options: LocalClusterOptions,
  { control, introduce, member, upgraded }: LocalProcessesOptions,
): Processes {
  const diskOf = (node: NodeId): string => dataFolderOf(options, node);
  const isBuiltIn = !options.isForeign && !options.isServer;
  const corrupted = new Set<NodeId>();
  const restart = async (node: NodeId): Promise<Verification> => {
    const proof = await member(node).restart();
    // If the node exits again, that is reported as an incident.
    if (proof.holds) await introduce(node).catch(() => {});
    return proof;
  };
  return {
    kill: (node) => member(node).kill(),
    terminate: (node) => member(node).terminate(),
    losePower: (node) => member(node).kill(() => loseUnsynced(diskOf(node))),
    ...(isBuiltIn
      ? { stallDisk: (node, afterSyncs) => askToStallDisk(control, node, afterSyncs) }
      : {}),
    corrupt: async (node, corruption) => {
      if (!canCorruptFiles(diskOf(node), corruption)) return null;
      return member(node).kill(() => {
        const proof = corruptRecordFiles(diskOf(node), corruption);
        if (proof.isDetected) corrupted.add(node);
        return proof;
      });
    },
    isCorrupted: (node) => corrupted.has(node),
    restart,
    upgrade: async (node) => {
      if (!options.isServer) throw unable("upgrade");
      const end = await member(node).terminate();
      if (!end.holds) return end;
      upgraded.add(node);
      return restart(node);
    },
    pause: (node) => member(node).pause(),
    resume: (node) => member(node).resume(),
    freeze: async () => {
      throw unable("freeze");
    },
    thaw: async () => {
      throw unable("freeze");
    },
    state: (node) => member(node).state,
  };
}

function loseUnsynced(folder: string): Verification {
  const lost = existsSync(folder) ? dropUnsynced(folder) : [];
  return { holds: true, evidence: { lost: lost.map((tail) => ({ ...tail })) } };
}
