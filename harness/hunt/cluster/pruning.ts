import { lstatSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../core/errors.ts";
import type { ClusterRun } from "./cluster-run.ts";

const LIMIT_MB = 500;
const WHOLE_PASSES = 3;
const KEPT_FILES = ["plan.json", "verdict.json"];

/** Keeps a long hunt from filling the disk. It touches only the passing runs that it is given. */
export class Pruner {
  readonly #printStatus: (message: string) => void;
  readonly #limitMb: number;
  /** The folders of the passing runs that are still whole, oldest first. */
  readonly #passes: string[] = [];
  #bytes = 0;
  #hasPruned = false;

  constructor(printStatus: (message: string) => void, limitMb = LIMIT_MB) {
    this.#printStatus = printStatus;
    this.#limitMb = limitMb;
  }

  /** Once the runs exceed the limit, reduces all but the last few passes to their plan and verdict. Never throws. */
  add({ folder, summary: { known, valid } }: Pick<ClusterRun, "folder" | "summary">): void {
    if (folder === null) return;
    if (valid === true && !known?.length) this.#passes.push(folder);
    try {
      this.#bytes += bytesIn(folder);
      if (this.#bytes <= this.#limitMb * 1e6) return;
      for (const old of this.#passes.splice(0, this.#passes.length - WHOLE_PASSES))
        this.#prune(old);
    } catch (thrown) {
      this.#printStatus(`Could not prune the passing runs: ${messageOf(thrown)}`);
    }
  }

  #prune(folder: string): void {
    if (!this.#hasPruned)
      this.#printStatus(
        `The runs exceed ${this.#limitMb} MB. Passing runs now keep only their plan and verdict, except the last ${WHOLE_PASSES}. To keep all, hunt with --no-prune.`,
      );
    this.#hasPruned = true;
    for (const name of readdirSync(folder))
      if (!KEPT_FILES.includes(name)) rmSync(join(folder, name), { recursive: true });
  }
}

/** Links are not followed. */
function bytesIn(path: string): number {
  const stats = lstatSync(path);
  if (!stats.isDirectory()) return stats.size;
  return readdirSync(path).reduce((sum, name) => sum + bytesIn(join(path, name)), 0);
}
