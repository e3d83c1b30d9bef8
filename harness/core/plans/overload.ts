import { z } from "zod";

/** A short burst of client requests, and how the `recovery` checker decides whether the system recovered from it. */
export const overloadSchema = z.object({
  /** The rate of requests during the overload, as a multiple of the usual rate. */
  factor: z.number().gt(1),
  durationMs: z.number().positive(),
  /** How long throughput is measured, before and after. The overload and the faults start after the first window. */
  windowMs: z.number().positive(),
  /** How long the system may take to recover from the overload and the faults. */
  recoveryMs: z.number().positive(),
  /** The fraction of the earlier throughput that counts as recovered. */
  minThroughput: z.number().gt(0).max(1),
});

export type Overload = Readonly<z.infer<typeof overloadSchema>>;

export const OVERLOAD_DEFAULTS: Overload = {
  factor: 5,
  durationMs: 1_000,
  windowMs: 2_000,
  recoveryMs: 5_000,
  minThroughput: 0.8,
};

/**
 * The timing of a run with an overload.
 * @param faultsMs how long faults are injected. They start together with the overload.
 * @param healingMs how long the last fault may take to heal.
 */
export function timingWith(
  { durationMs, recoveryMs, windowMs }: Overload,
  faultsMs: number,
  healingMs = 0,
): { readonly timeLimitMs: number; readonly recoveryMs: number } {
  const quietMs = healingMs + recoveryMs + windowMs;
  return { timeLimitMs: windowMs + Math.max(durationMs, faultsMs) + quietMs, recoveryMs: quietMs };
}
