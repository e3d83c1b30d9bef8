/** Lets a fault simulate a full disk on a node. */
export class DiskSpace {
  full: boolean;

  constructor(full: boolean) {
    this.full = full;
  }

  /** @throws an ENOSPC error if the disk is full, as a real write would. */
  check(): void {
    if (!this.full) return;
    const failure: NodeJS.ErrnoException = new Error("ENOSPC: no space left on device, write");
    failure.code = "ENOSPC";
    throw failure;
  }
}
