/** A node of the cluster under test: `n1`, `n2`, ... */
export type NodeId = string;

/** A single-threaded client in a history. After an indeterminate operation, its worker continues with a new ID. */
export type ProcessId = number;

/** The process of all nemesis (fault injection) operations in a history. */
export const NEMESIS = "nemesis";
export type Process = ProcessId | typeof NEMESIS;

/** Nanoseconds since the start of the run. A safe integer covers 104 days. */
export type TimeNs = number;

export const NS_PER_MS = 1_000_000;
export const NS_PER_S = 1_000_000_000;

export const roundedMs = (ns: TimeNs): number => Math.round(ns / NS_PER_MS);
export const roundedNs = (ms: number): TimeNs => Math.round(ms * NS_PER_MS);
