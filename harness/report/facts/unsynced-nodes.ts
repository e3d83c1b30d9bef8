import type { RunData } from "../run-data.ts";
import { nodeOf } from "../text/operations.ts";

const UPDATE = /^(write|put|cas|append|add|delete|remove|enqueue|transfer|send|txn|inc)\b/;

/**
 * Names the nodes that acknowledged writes and never synced, if I/O sites were recorded. A node may have passed the
 * writes on to another role, so it is named only if no node of another role synced.
 */
export function unsyncedText({ history, plan, verdict }: RunData): string | null {
  const syncs = verdict.ioSites?.filter(({ call }) => call === "fsync");
  if (syncs === undefined) return null;
  const synced = new Set(
    syncs.filter(({ calls }) => calls.running > 0).flatMap(({ nodes }) => nodes),
  );
  const roles = Object.values(plan?.roles ?? {});
  const isAlone = (node: string): boolean =>
    roles.every((nodes) => nodes.includes(node) || !nodes.some((it) => synced.has(it)));
  const writers = history.operations
    .filter(({ completion, invoke }) => completion?.type === "ok" && UPDATE.test(invoke.f))
    .flatMap((it) => nodeOf(it) ?? []);
  // The simulator records every write, so a node without any site keeps no files. Containers record no writes.
  const hasFiles = (node: string) =>
    verdict.driver !== "sim" || verdict.ioSites?.some(({ nodes }) => nodes.includes(node));
  const nodes = [...new Set(writers)]
    .filter((it) => hasFiles(it) && !synced.has(it) && isAlone(it))
    .sort();
  if (nodes.length === 0) return null;
  const hasStartSyncs = syncs.some((it) => it.nodes.some((node) => nodes.includes(node)));
  const blindSpot =
    verdict.driver === "sim" ? "" : ", unless its files are opened with O_SYNC or O_DSYNC";
  return `${nodes.join(", ")} acknowledged writes, but never synced anything${hasStartSyncs ? " while serving" : ""}. A power loss can take those writes${blindSpot}.`;
}
