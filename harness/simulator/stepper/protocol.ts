// The frames between the simulator and a stepper. native/protocol.h has the same numbers, and says what each frame holds.

export const COMMAND = {
  configure: 1,
  loadVdso: 2,
  makeFolder: 3,
  makeFile: 4,
  makeLink: 5,
  bind: 6,
  mountMemory: 7,
  followLog: 8,
  enterRoot: 9,
  start: 10,
  run: 11,
  kill: 12,
  signal: 13,
  input: 14,
  incoming: 15,
  connected: 16,
  received: 17,
  broken: 18,
  acknowledged: 19,
  holdDisk: 20,
  answerDisk: 21,
  fillDisk: 22,
  listThreads: 40,
  breakAt: 41,
  boot: 45,
  pause: 46,
  datagramArrived: 50,
  datagramRefused: 51,
  useSites: 60,
  armSites: 61,
  answer: 62,
} as const;
export type Command = keyof typeof COMMAND;

export const REPORTS = [
  "idle",
  "output",
  "exited",
  "problem",
  "calls",
  "listen",
  "connect",
  "accepted",
  "sent",
  "consumed",
  "keepAlive",
  "closed",
  "disk",
  "interrupted",
  "thread",
  "stopped",
  "receiveBuffer",
  "full",
  "shortSend",
  "inTimeWait",
  "portOpened",
  "portClosed",
  "datagramSent",
  "datagramQueued",
  "siteRan",
  "question",
] as const;

export const QUESTIONS = ["program", "library", "arrival", "agent"] as const;

export const STREAMS = ["stdout", "stderr", "assertions"] as const;
export type Stream = (typeof STREAMS)[number];

export const PROBLEMS = [
  "absent",
  "unsupported",
  "spins",
  "watchesClock",
  "blocks",
  "overLimit",
  "failed",
  "failedCheck",
] as const;

export interface Report {
  readonly type: (typeof REPORTS)[number];
  readonly id: number;
  readonly data: Buffer;
  /** Counts the stepper's reports from 1. */
  readonly number: number;
}

export interface Frame {
  readonly command: Command;
  readonly id?: number;
  readonly data?: Buffer;
}

export function words(...values: readonly number[]): Buffer {
  const data = Buffer.allocUnsafe(4 * values.length);
  for (const [at, value] of values.entries()) data.writeUInt32LE(value >>> 0, 4 * at);
  return data;
}

export function strings(...texts: readonly string[]): Buffer {
  return Buffer.from(`${texts.join("\0")}\0`);
}

/** An IPv4 address as the word that has its bytes in network order. */
export function wordOfIp(ip: string): number {
  return Buffer.from(ip.split(".").map(Number)).readUInt32LE();
}

export function ipAt(data: Buffer, offset: number): string {
  return data.subarray(offset, offset + 4).join(".");
}
