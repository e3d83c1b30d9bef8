import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { z } from "zod";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import { tryParseJson } from "../../core/values/json.ts";
import { BLOCKING_EVENTS, type NodeNote } from "../../core/verdicts/blocking.ts";

const lineSchema = z.object({
  realtimeMs: z.number(),
  event: z.string(),
  detail: z.record(z.string(), z.json()),
});

/** Where real nodes leave their files. */
export interface NodeFolders {
  readonly nodes: readonly NodeId[];
  /** Each node's output is streamed to `<dataRoot>/<node>/stderr.log`. */
  readonly dataRoot: string;
}

/** The log file that all incarnations of a node share. */
export function stderrFileOf({ dataRoot }: NodeFolders, node: NodeId): string {
  return path.resolve(dataRoot, node, "stderr.log");
}

/** Extracts the {@link BLOCKING_EVENTS} from node logs and ignores all other lines. */
export function readNodeNotes(folders: NodeFolders, clock: Clock): readonly NodeNote[] {
  const zeroMs = Date.now() - clock.now() / NS_PER_MS;
  return folders.nodes.flatMap((node) => {
    const file = stderrFileOf(folders, node);
    if (!existsSync(file)) return [];
    return readFileSync(file, "utf8")
      .split("\n")
      .filter((line) => BLOCKING_EVENTS.some((event) => line.includes(`"event":"${event}"`)))
      .flatMap((line): readonly NodeNote[] => {
        const noted = lineSchema.safeParse(tryParseJson(line)).data;
        if (noted === undefined) return [];
        const { detail, event, realtimeMs } = noted;
        return [{ node, at: (realtimeMs - zeroMs) * NS_PER_MS, event, detail }];
      });
  });
}
