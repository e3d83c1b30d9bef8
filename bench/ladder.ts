import { ladder } from "../harness/checkers/consistency/ladder/ladder.ts";
import { History } from "../harness/core/history/history.ts";
import type { Op } from "../harness/core/history/op.ts";
import { random } from "../harness/core/random.ts";
import { ladderIn } from "../harness/core/verdicts/ladder.ts";

/**
 * Checks the whole consistency hierarchy on histories of 100,000 operations, 100 keys and 20 sessions: a valid one, one
 * with a stale read, and one with lagging replicas. Usage: `node dist/bench/ladder.js [operations]`.
 */

const KEYS = 100;
const SESSIONS = 20;
const MS = 1_000_000;

interface Shape {
  readonly name: string;
  /** Picks the value that a read returns from the key's versions, which are ordered oldest first. */
  readonly see: (versions: readonly number[], session: number, operation: number) => number | null;
}

async function main(): Promise<void> {
  const count = Number(process.argv[2] ?? 100_000);
  const rng = random(1, "lag");
  const newest = (versions: readonly number[]) => versions.at(-1) ?? null;
  const lagging = (versions: readonly number[]) => versions.at(-1 - rng.below(3)) ?? null;
  const shapes: readonly Shape[] = [
    { name: "valid", see: newest },
    {
      name: "one stale read",
      see: (versions, _, at) =>
        at > count * 0.9 && takeOnce() ? (versions.at(-4) ?? null) : newest(versions),
    },
    {
      name: "one session in four reads old versions",
      see: (versions, session) => (session % 4 === 0 ? lagging : newest)(versions),
    },
  ];
  for (const shape of shapes) await measure(shape, count);
}

let isTaken = false;
function takeOnce(): boolean {
  const isFirst = !isTaken;
  isTaken = true;
  return isFirst;
}

async function measure({ name, see }: Shape, count: number): Promise<void> {
  const history = historyOf(count, see);
  const begin = process.cpuUsage();
  const result = await ladder({ claimed: [] }).check(history, {
    timeoutMs: 60_000,
    memoryMb: 1_024,
  });
  const { user, system } = process.cpuUsage(begin);
  const hierarchy = ladderIn(result.details);
  console.log(
    `${name}: ${count} operations, ${Math.round((user + system) / 1_000)} ms of CPU time`,
  );
  console.log(`  strongest: ${hierarchy?.strongest.join(", ")}`);
  for (const { holds, model, reason } of hierarchy?.rungs ?? [])
    console.log(`  ${model}: ${holds} ${holds === true ? "" : reason.slice(0, 100)}`);
}

/** Each session has at most one open operation, which takes effect between its invocation and its completion. */
function historyOf(count: number, see: Shape["see"]): History {
  const rng = random(7, "history");
  const lines: Omit<Op, "index">[] = [];
  const versions: number[][] = Array.from({ length: KEYS }, () => []);
  const open: ({
    readonly key: number;
    readonly value: number | null;
    readonly f: string;
  } | null)[] = Array.from({ length: SESSIONS }, () => null);
  let invoked = 0;
  for (let step = 0; invoked < count || open.some((each) => each !== null); step++) {
    const process = rng.below(SESSIONS);
    const pending = open[process];
    const time = step * MS;
    if (pending) {
      lines.push({ time, process, type: "ok", ...pending });
      open[process] = null;
      continue;
    }
    if (invoked === count) continue;
    invoked++;
    const key = rng.below(KEYS);
    const own = versions[key] ?? [];
    const isWrite = rng.chance(1, 2);
    if (isWrite) own.push(invoked);
    const value = isWrite ? invoked : see(own, process, invoked);
    open[process] = { key, value, f: isWrite ? "write" : "read" };
    lines.push({
      time,
      process,
      type: "invoke",
      key,
      f: isWrite ? "write" : "read",
      value: isWrite ? value : null,
    });
  }
  return new History(lines.map((line, index) => ({ index, ...line })));
}

await main();
