import { statfsSync } from "node:fs";
import { posix } from "node:path";
import { CallOrder } from "../../../core/faults/io-sites.ts";
import type { StepperPolicy } from "../../../core/plans/stepper-policy.ts";
import type { Seed } from "../../../core/random.ts";
import { countOf } from "../../../core/text/numbers.ts";
import type { FileCall } from "../../engine/incarnation.ts";
import { eventLabel, type World } from "../../engine/world.ts";
import { outside } from "../../nodejs/sim-process.ts";
import { type Frame, type Report, words } from "../protocol.ts";
import { CallFaults, HOLDINGS, type Holding } from "./call-faults.ts";
import { applyLoss, pathsOf, readFiles, writeBlocks } from "./data-folder.ts";
import { type Call, diskEventOf } from "./events.ts";
import { lossChoices } from "./loss-choices.ts";
import { type LossEvidence, lossEvidence } from "./loss-evidence.ts";
import { UnsyncedChanges } from "./unsynced-changes.ts";
import { BLOCK_BYTES } from "./versioned-file.ts";

export interface SteppedDiskOptions {
  readonly world: World;
  readonly node: string;
  readonly dataFolder: string;
  readonly policy: StepperPolicy["powerLoss"];
  /** Where this process finds the node's root folder. */
  readonly root: string;
  /** Sends a command with the node's next turn, which then comes at once. */
  readonly post: (frame: Frame) => void;
  /** Sends a command, and waits until the stepper has obeyed it. */
  readonly exchange: (frame: Frame) => void;
}

/** They run inside the node's event, so they must not start anything. */
export interface DiskListener {
  onCall?(call: Call): void;
  onWritten?(write: { readonly replaces: boolean }): void;
}

/** The data folder of a stepped node: it follows the calls of the programs, and can lose their unsynced changes. */
export class SteppedDisk {
  /** Where this process finds the folder. */
  readonly folder: string;
  readonly calls: CallFaults;
  readonly listeners = new Set<DiskListener>();
  isFull = false;
  /** Whether the pages of a failed sync stay dirty. */
  keepsFailedSyncs = false;
  readonly #options: SteppedDiskOptions;
  #changes: UnsyncedChanges;
  /** What ends the syncs that each thread has started. */
  readonly #syncs = new Map<number, (() => void)[]>();
  /** Cancels the late answer for each thread. After a reboot, another thread can have its id. */
  readonly #delays = new Map<number, () => void>();
  readonly #order = new CallOrder();
  #holding: Holding = "nothing";
  readonly #remarks = new Set<string>();

  constructor(options: SteppedDiskOptions) {
    const { dataFolder, node, post, root, world } = options;
    this.#options = options;
    this.folder = root + dataFolder;
    this.#changes = this.#read();
    const label = eventLabel("timer", node, "slow sync");
    this.calls = new CallFaults({
      dataFolder,
      nowUs: () => world.nowUs,
      setHolding: (holding) => {
        if (holding !== this.#holding) post({ command: "holdDisk", id: HOLDINGS.indexOf(holding) });
        this.#holding = holding;
      },
      answer: (id, { delayMs, error = 0, holdsAfter, tears }) => {
        const send = () =>
          post({
            command: "answerDisk",
            id,
            data: words(error, holdsAfter ? 1 : 0, tears ? 1 : 0),
          });
        if (delayMs) this.#delays.set(id, world.at(world.nowUs + delayMs * 1_000, label, send));
        else send();
      },
    });
  }

  get freeBytes(): number {
    const { bavail, bsize } = outside(() => statfsSync(this.folder));
    return bavail * bsize;
  }

  /** Returns what stops the listening. */
  onWritten(onWritten: NonNullable<DiskListener["onWritten"]>): () => void {
    const listener = { onWritten };
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  onReport({ data, id: thread }: Report): void {
    const event = diskEventOf(data);
    switch (event.kind) {
      case "called":
      case "heldBefore": {
        const follows = event.call !== "read" && this.#order.next(event.call, event.path);
        const call = follows ? { ...event, follows } : event;
        for (const it of this.listeners) it.onCall?.(call);
        if (event.kind === "heldBefore") this.calls.onHeldBefore(thread, call);
        break;
      }
      case "heldAfter":
        this.calls.onHeldAfter(thread);
        break;
      case "syncStarted":
        this.#syncs.set(thread, [
          ...(this.#syncs.get(thread) ?? []),
          this.#changes.startSync(event),
        ]);
        break;
      case "syncEnded":
        for (const end of this.#syncs.get(thread) ?? []) end();
        this.#syncs.delete(thread);
        break;
      case "syncFailed":
        if (!this.keepsFailedSyncs) this.#changes.failSync(event, this.#options.world.nowUs);
        break;
      case "mapped":
        this.#changes.onMapped(event.inode, this.#options.world.nowUs);
        break;
      case "torn":
        this.#remarks.add(
          `the kill tore a write of ${countOf(event.size, "byte")} to ${event.path} after ${countOf(event.written, "byte")}`,
        );
        break;
      default:
        this.#changes.apply(event, this.#options.world.nowUs);
        if (event.kind === "wrote" || event.kind === "renamed")
          for (const it of this.listeners) it.onWritten?.({ replaces: event.kind === "renamed" });
    }
  }

  /** A sync that was cut short has saved nothing for certain. */
  onNodeEnded(): void {
    for (const cancel of this.#delays.values()) cancel();
    this.#delays.clear();
    this.#syncs.clear();
    this.calls.onNodeEnded();
    for (const [file, blocks] of this.#changes.evict()) {
      const path = outside(() => pathsOf(this.folder, this.#changes.files)).get(file);
      if (path === undefined) continue;
      outside(() => writeBlocks(posix.join(this.folder, path), file, blocks));
      this.#remarks.add(
        `the failed sync lost the changes in ${countOf(blocks.length, "page")} of ${path}`,
      );
    }
  }

  /** What torn writes and failed syncs have done to the files since the last call, for the story. */
  takeRemarks(): string[] {
    const remarks = [...this.#remarks];
    this.#remarks.clear();
    return remarks;
  }

  /** The node must be down. @param keepsJournal as for {@link lossChoices}. */
  losePower(seed: Seed, keepsJournal?: boolean): LossEvidence {
    const { nowUs } = this.#options.world;
    const changes = this.#changes;
    changes.writeBack(nowUs);
    const choices = lossChoices(this.#options.policy, seed, changes.count, keepsJournal);
    const loss = changes.losePower(choices, this.freeBytes / BLOCK_BYTES);
    const paths = outside(() => applyLoss(this.folder, changes.files, loss));
    return lossEvidence(loss, paths, nowUs);
  }

  /** Lets `damage` change the files of a node that is down. Everything is then on the disk. */
  damage<Result>(damage: (folder: string) => Result): Result {
    const result = outside(() => damage(this.folder));
    this.#changes = this.#read();
    return result;
  }

  /** A full disk stays full when files are removed. */
  setFull(isFull: boolean): void {
    this.isFull = isFull;
    this.#options.exchange({ command: "fillDisk", id: Number(isFull) });
  }

  /** The call as strace shows it, without the data. */
  textOf(call: Call): string {
    const paths = this.#pathsOf(call).map((it) => JSON.stringify(it));
    return `${nameOf(call)}(${paths.join(", ")})`;
  }

  /** For the trace. Call this before the call's changes arrive. */
  fileCallOf(call: Call): FileCall {
    const [path = "", detail] = this.#pathsOf(call);
    return { call: nameOf(call), path, detail, change: this.#changes.count + 1 };
  }

  #pathsOf({ oldPath, path }: Call): readonly string[] {
    const paths = oldPath === "" ? [path] : [oldPath, path];
    return paths.map((it) => posix.join(this.#options.dataFolder, it));
  }

  #read(): UnsyncedChanges {
    return new UnsyncedChanges(outside(() => readFiles(this.folder)));
  }
}

/** The stepper knows only the newest form of each call, such as `renameat2`. */
function nameOf({ name }: Call): string {
  return name.replace(/at2?$/, "");
}
