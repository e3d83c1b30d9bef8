// What a stepped program sees of the files: the host read-only, and folders of its own in memory.

import { lstatSync, readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { posix } from "node:path";
import { LIMITS } from "./limits.ts";
import { HOME, machineFiles } from "./machine-files.ts";
import { type Frame, strings } from "./protocol.ts";

/** The stepper keeps its own files here. Programs write their assertions to `sdk.jsonl` in it. */
export const STEPPER_FOLDER = "/run/faultline";
const SCRATCH_FOLDERS = ["/tmp", "/var/tmp", "/run", "/dev/shm", HOME];
const REPLACED = ["/dev", "/proc", "/sys", "/faultline", "/etc/localtime", "/etc/mtab"];
/** A copy of a container's mount would keep its disk in use, and a power loss of that disk would then fail. */
const CONTAINER_FOLDERS = ["/var/lib/docker", "/var/lib/containerd", "/var/lib/containers"];
const DEVICES = ["null", "zero", "full", "random", "urandom"].map((name) => `/dev/${name}`);
const LINKS = {
  "/dev/fd": "/proc/self/fd",
  "/dev/stdin": "/proc/self/fd/0",
  "/dev/stdout": "/proc/self/fd/1",
  "/dev/stderr": "/proc/self/fd/2",
  "/etc/localtime": "/usr/share/zoneinfo/Etc/UTC",
  "/etc/mtab": "/faultline/proc/mounts",
};

export interface View {
  /** The address of each host name, with the program's own host first. */
  readonly hosts: ReadonlyMap<string, string>;
  readonly dataFolder: string;
  readonly diskMegabytes: number;
  /** The contents of the data folder, by relative path. */
  readonly files: Readonly<Record<string, string>>;
  /** The paths of the host that appear somewhere else, or in a folder that the program has its own of. */
  readonly binds: ReadonlyMap<string, string>;
  /** Symbolic links and their targets. */
  readonly links: ReadonlyMap<string, string>;
  /** Files whose lines count as output. */
  readonly logs: readonly string[];
}

/** Whether a stepped program sees this path of the host only if it is among the binds of its view. */
export function isHidden(path: string): boolean {
  return SCRATCH_FOLDERS.some((folder) => path.startsWith(`${folder}/`));
}

/** The writable folders apart from the data folder. They are in memory, so a power loss empties them. */
export class ScratchFolders {
  /** The entries that the view has placed in each folder. */
  readonly #placed: ReadonlyMap<string, readonly string[]>;

  /** Call this before the first start. @param root where this process finds the node's root folder. */
  constructor(root: string, dataFolder: string) {
    const folders = SCRATCH_FOLDERS.filter((it) => it !== dataFolder).map((it) => root + it);
    this.#placed = new Map(folders.map((it) => [it, entriesOf(it)]));
  }

  clear(): void {
    for (const [folder, placed] of this.#placed)
      for (const name of entriesOf(folder).filter((it) => !placed.includes(it)))
        rmSync(posix.join(folder, name), { recursive: true, force: true });
  }
}

/** The commands that build a view. */
export function viewFrames(view: View, processors: number): readonly Frame[] {
  const { binds, dataFolder, diskMegabytes, hosts, links, logs } = view;
  const own = machineFiles(hosts, dataFolder, processors);
  const left = [
    ...[...SCRATCH_FOLDERS, ...REPLACED, ...CONTAINER_FOLDERS, ...loopMounts()],
    ...[dataFolder, ...Object.keys(own), ...[...binds.keys()].filter((it) => !isHidden(it))],
  ];
  const memory = (path: string, id: number): Frame => ({
    command: "mountMemory",
    id,
    data: strings(path),
  });
  const data = Object.entries(view.files).map(([path, it]) =>
    file(posix.join(dataFolder, path), it),
  );
  return [
    ...hostFrames("/", left),
    ...SCRATCH_FOLDERS.filter((it) => it !== dataFolder).map((it) =>
      memory(it, LIMITS.scratchMegabytes),
    ),
    memory(dataFolder, diskMegabytes),
    { command: "makeFolder", data: strings(STEPPER_FOLDER) },
    ...[...DEVICES.map((it) => [it, it] as const), ...binds].map(([at, source]) =>
      bind(at, source),
    ),
    ...[...Object.entries(LINKS), ...links].map(([path, target]) => link(path, target)),
    ...Object.entries(own).map(([path, content]) => file(path, content)),
    ...data,
    ...logs.map((path): Frame => ({ command: "followLog", data: strings(path) })),
  ];
}

/** A mount cannot leave out a part of its source, so the folders above such a part are built entry by entry. */
function hostFrames(folder: string, left: readonly string[]): readonly Frame[] {
  return entriesOf(folder).flatMap((name): readonly Frame[] => {
    const path = posix.join(folder, name);
    const status = lstatSync(path, { throwIfNoEntry: false });
    if (left.includes(path) || status === undefined) return [];
    if (left.some((it) => it.startsWith(`${path}/`)) && !status.isSymbolicLink())
      return [{ command: "makeFolder", data: strings(path) }, ...hostFrames(path, left)];
    if (status.isSymbolicLink()) return [link(path, readlinkSync(path))];
    return status.isDirectory() || status.isFile() ? [bind(path, path)] : [];
  });
}

function entriesOf(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    // The program could not read it either.
    return [];
  }
}

/** The disks of a Docker daemon that keeps its data in an unusual place. */
function loopMounts(): readonly string[] {
  const lines = readFileSync("/proc/self/mounts", "utf8").split("\n");
  return lines.flatMap((it) => /^\/dev\/loop\d+ (\S+)\/volumes\/\S+ ext4 rw/.exec(it)?.[1] ?? []);
}

function bind(path: string, source: string): Frame {
  return { command: "bind", data: strings(path, source) };
}

function link(path: string, target: string): Frame {
  return { command: "makeLink", data: strings(path, target) };
}

function file(path: string, content: string): Frame {
  return { command: "makeFile", data: Buffer.from(`${path}\0${content}`) };
}
