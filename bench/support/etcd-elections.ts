import { readdirSync, readFileSync } from "node:fs";
import { faultWindows } from "../../harness/core/faults/faults.ts";
import type { History } from "../../harness/core/history/history.ts";
import { harnessNotes } from "../../harness/core/history/notes.ts";

/** Once a fault is healed, the election that it caused has ended within this time. */
const AFTERMATH_NS = 2e9;

/**
 * The elections in the logs of an etcd run that followed a fault on the leader or on its majority. An election is
 * `isChained` if the leader before the deposed one had not caught up: it never followed the deposed leader, or it took part in
 * the election without any entry of that leader.
 */
export function causedElections(
  folder: string,
  history: History,
): readonly { isChained: boolean }[] {
  const beganMs = harnessNotes(history).find((it) => it.note === "began")?.realtimeMs ?? 0;
  const nodes = readdirSync(`${folder}/nodes`);
  const logged = (pattern: string) =>
    nodes.flatMap((node) =>
      [
        ...readFileSync(`${folder}/nodes/${node}/stderr.log`, "utf8").matchAll(
          RegExp(`"ts":"([^"]+)".*${pattern} at term (\\d+)`, "g"),
        ),
      ].map(([, time = "", term]) => ({
        node,
        term: Number(term),
        ns: 1e6 * (Date.parse(time) - beganMs),
      })),
    );
  const elections = logged("became leader").sort((a, b) => a.term - b.term);
  const followed = logged("(?:elected|changed) leader .*");
  return elections.flatMap(({ ns }, at) => {
    const [deposed, earlier] = [elections[at - 1], elections[at - 2]];
    const isCaused =
      deposed &&
      faultWindows(history).some(({ fromNs, nodes: hit, toNs }) => {
        const endNs = toNs ?? Infinity;
        const isAimed = hit.includes(deposed.node) || 2 * hit.length >= nodes.length;
        return isAimed && fromNs < ns && endNs > deposed.ns && ns < endNs + AFTERMATH_NS;
      });
    if (!isCaused) return [];
    const hadFollowed = followed.some(
      (it) => it.node === earlier?.node && it.term === deposed.term,
    );
    const votes = earlier ? logged(`"msg":"\\w+ \\[logterm: ${earlier.term},.*Vote.*`) : [];
    const votedBehind = votes.some((it) => it.node === earlier?.node && it.term > deposed.term);
    return { isChained: earlier !== undefined && (!hadFollowed || votedBehind) };
  });
}
