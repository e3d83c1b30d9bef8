/** What one node may use. The machine that its programs see has this much memory. */
export const LIMITS = {
  threads: 2_048,
  memoryMegabytes: 4_096,
  /** Of stdout, stderr and log files together, in one run. */
  outputMegabytes: 256,
  /** The default size of the data folder, as in containers. */
  diskMegabytes: 64,
  /** The size of each other writable folder. */
  scratchMegabytes: 512,
} as const;
