import {
  chmodSync,
  closeSync,
  mkdirSync,
  openSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { Ballast, isMounted } from "./ballast.ts";
import { retryUntil, run } from "./commands.ts";
import { changesBetween, contentsOf } from "./files.ts";
import type { PowerCut } from "./protocol.ts";

/** The node may run as any user. */
const WORLD_WRITABLE = 0o777;
/** `losetup -a` on the Docker host shows this path. It contains the helper's name, which identifies the run. */
const IMAGES = path.join("/var/tmp", process.argv[2] ?? "faultline");
/** The journal commit interval. It is longer than a run, so the kernel commits nothing without a sync. */
const COMMIT_SECONDS = 600;
/** A file written just before a power loss and never synced. The loss of its data verifies the fault. */
const WITNESS = ".faultline-witness";
/** How long to wait for Docker to release a dead container's disk, before the data moves to a new device. */
const RELEASE_TIMEOUT_MS = 2_000;
/** `EXT4_IOC_SHUTDOWN`: as in a power loss, no more writes reach the disk. */
const SHUTDOWN_SCRIPT =
  'sysopen(F, $ARGV[0], 0) or die "open: $!"; my $how = pack("L", $ARGV[1]); ioctl(F, 0x8004587d, $how) or die "ioctl: $!";';
/** The `EXT4_GOING_FLAGS` that commit the journal before the shutdown, or do not. Neither writes unsynced data. */
const LOGFLUSH = "1";
const NOLOGFLUSH = "2";

interface LoopDevice {
  readonly name: string;
  /** Keeps the device attached while it is unmounted. */
  readonly fd: number;
  /** The unlinked file behind the device. */
  readonly imageFd: number;
}

/** One node's disk. The disk helper keeps it mounted, so that it persists while the node is down. */
export class Disk {
  readonly folder: string;
  readonly ballast: Ballast;
  readonly #image: string;
  #device: LoopDevice | null = null;

  constructor(folder: string) {
    this.folder = folder;
    this.#image = path.join(IMAGES, `${path.basename(folder)}.img`);
    this.ballast = new Ballast(folder);
  }

  /** Uses an existing folder on the Docker host's disk. */
  adopt(): void {
    chmodSync(this.folder, WORLD_WRITABLE);
  }

  /** Creates an ext4 file system on a loop device and returns the device, which detaches after its last user. */
  async create(megabytes: number): Promise<string> {
    mkdirSync(IMAGES, { recursive: true });
    mkdirSync(this.folder, { recursive: true });
    // Use small blocks, because a file can still grow into its last block when the disk is full.
    await run(
      "mkfs.ext4",
      "-q",
      "-b",
      "1024",
      "-m",
      "0",
      "-E",
      "nodiscard",
      this.#image,
      `${megabytes}M`,
    );
    const name = await this.#mountImage();
    rmdirSync(path.join(this.folder, "lost+found"));
    chmodSync(this.folder, WORLD_WRITABLE);
    await run("sync", "-f", this.folder);
    return name;
  }

  /** Simulates a power loss by discarding all unsynced data, then mounts the disk again. */
  async cutPower(keepsMetadata: boolean): Promise<PowerCut> {
    if (!this.#device)
      throw new Error("power loss needs a loop device, but this disk is a plain folder");
    const startMs = performance.now();
    // An interrupted earlier attempt can leave the disk unmounted. The ioctl would then hit the parent file system.
    if (!isMounted(this.folder)) await this.#remount(this.#device);
    const before = contentsOf(this.folder);
    const wasFull = this.ballast.inPlace;
    const witness = path.join(this.folder, WITNESS);
    try {
      writeFileSync(witness, "written, and not synced");
    } catch {
      // The disk is full.
    }
    await run("perl", "-e", SHUTDOWN_SCRIPT, this.folder, keepsMetadata ? LOGFLUSH : NOLOGFLUSH);
    await this.ballast.free();
    await run("umount", this.folder);
    const device = await this.#remount(this.#device);
    const isProven = !statSync(witness, { throwIfNoEntry: false })?.size;
    rmSync(witness, { force: true });
    const changed = changesBetween(before, contentsOf(this.folder));
    if (wasFull) await this.ballast.fill();
    return { changed, device, isProven, tookMs: Math.round(performance.now() - startMs) };
  }

  async setFlushOnRename(isOn: boolean): Promise<void> {
    await run("mount", "-o", `remount,${isOn ? "" : "no"}auto_da_alloc`, this.folder);
  }

  /** Releases the disk. Containers that have it mounted keep it until they exit. */
  async close(): Promise<void> {
    await this.ballast.free();
    if (!this.#device) return;
    this.#releaseDevice();
    await run("umount", this.folder).catch(() => {});
  }

  /** @returns the device that now has the data. */
  async #remount({ imageFd, name }: LoopDevice): Promise<string> {
    try {
      // This fails while the device is mounted anywhere. It also drops the device's page cache, from which a block that
      // never reached the disk could otherwise still be read.
      await retryUntil(RELEASE_TIMEOUT_MS, () => run("blockdev", "--setbsz", "4096", name));
    } catch {
      // Any program on the Docker host that creates a mount namespace keeps the dead file system alive, and a new mount
      // of the device would only join it. That file system can still write old metadata, so the image is not shared.
      await run("cp", "--sparse=always", `/proc/${process.pid}/fd/${imageFd}`, this.#image);
      return this.#mountImage();
    }
    await run("mount", "-o", options, name, this.folder);
    return name;
  }

  async #mountImage(): Promise<string> {
    // `mount` picks a free loop device and marks it autoclear atomically, so the device cannot leak.
    await run("mount", "-o", `loop,${options}`, this.#image, this.folder);
    const name = await run("findmnt", "-n", "-o", "SOURCE", "--mountpoint", this.folder);
    this.#releaseDevice();
    this.#device = { name, fd: openSync(name, "r+"), imageFd: openSync(this.#image, "r") };
    rmSync(this.#image);
    return name;
  }

  #releaseDevice(): void {
    if (this.#device) for (const fd of [this.#device.fd, this.#device.imageFd]) closeSync(fd);
    this.#device = null;
  }
}

const options = `commit=${COMMIT_SECONDS},noinit_itable,noatime`;
