import { deriveSeed, drawBelow } from "../../core/random.ts";
import type { Incarnation, Machine, NodeDisk } from "../engine/incarnation.ts";
import { SyncTimes } from "../programs/sync-times.ts";
import type { FileHost } from "./file-host.ts";
import { createFs } from "./simulated-fs.ts";
import { Volume } from "./volume.ts";

/** The time of a system call on cached data. It varies, so that concurrent operations complete in any order. */
const IO_US = { least: 20, spread: 200 } as const;
/** A call's extra latency is halved up to this many times, so that one slow call can be overtaken by several others. */
const MAX_HALVINGS = 7;
const REFUSAL_HINT =
  "docs/simulation.md lists the supported file operations. Otherwise use --on local.";

/**
 * Creates a node's disk.
 * @param projectFolder stays readable even if it is in the temporary folder.
 * @param latencyMs the most that a call takes in addition to the usual time.
 */
export function createDisk(machine: Machine, projectFolder: string, latencyMs = 0): NodeDisk {
  const volume = new Volume({
    visible: [projectFolder],
    folders: [machine.dataFolder],
    nowMs: () => machine.wallClockMs(),
    steadyUs: () => machine.nowUs(),
  });
  const syncTimes = new SyncTimes(machine.seed, machine.node);
  return Object.assign(volume, {
    substitutes(incarnation: Incarnation) {
      syncTimes.restart(deriveSeed(incarnation.seed, "syncs"));
      let fs: ReturnType<typeof createFs> | undefined;
      const module = () =>
        (fs ??= createFs(volume, hostOf(incarnation, volume, syncTimes, latencyMs)));
      return { fs: module, "fs/promises": () => module().promises };
    },
  });
}

function hostOf(
  incarnation: Incarnation,
  volume: Volume,
  syncTimes: SyncTimes,
  latencyMs: number,
): FileHost {
  const { machine } = incarnation;
  const seed = deriveSeed(incarnation.seed, "io");
  const slowSeed = deriveSeed(seed, "latency");
  let count = 0;
  const extraUs = (): number =>
    drawBelow(slowSeed, 2 * count, 1_000 * latencyMs + 1) >>
    drawBelow(slowSeed, 2 * count + 1, MAX_HALVINGS + 1);
  const onCall = (call: string, path: string, detail?: Buffer | string): void =>
    machine.observer.onFile?.(machine.node, { call, path, detail, change: volume.changeCount });
  return {
    cwd: () => incarnation.cwd,
    nowMs: () => machine.wallClockMs(),
    isAlive: () => incarnation.isAlive,
    later(wait, run) {
      if (wait === "io") {
        const usualUs = IO_US.least + drawBelow(seed, count++, IO_US.spread);
        incarnation.schedule(usualUs + extraUs(), "io", run);
        return;
      }
      incarnation.schedule(syncTimes.nextUs(), "fsync", () => {
        machine.observer.onSynced?.(machine.node);
        run();
      });
    },
    change(call, path, run, detail) {
      const reported = () => {
        const result = run();
        onCall(call, path, detail);
        return result;
      };
      return machine.io ? machine.io.onFile(machine.node, call, path, reported) : reported();
    },
    onCall,
    onWritten: (bytes) => machine.contentHash?.addWritten(bytes),
    refuse: (name) => incarnation.refuse(name, REFUSAL_HINT),
    onSdkOutput: (text) => machine.observer.onSdkOutput?.(machine.node, text),
    print: (fd, text) =>
      machine.observer.onOutput?.(machine.node, fd === 1 ? "stdout" : "stderr", text),
  };
}
