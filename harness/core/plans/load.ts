import { z } from "zod";

/** The shapes of load that only a system's own client can produce. */
export const LOAD_SHAPES = ["statementPause", "valueSize"] as const;
export type LoadShape = (typeof LOAD_SHAPES)[number];

/** The shape of a run's load, which clients receive with their endpoint. */
export type Load = {
  /** The longest pause between two statements of a transaction. Default: no pauses. */
  readonly statementPauseMs?: number;
  /** The number of bytes to which a written value is padded. Default: no padding. */
  readonly valueSize?: number;
  /** Clients send as fast as they can for this long, after twice as long at the usual rate. Default: no bursts. */
  readonly burstMs?: number;
  /** The number of rows that the workload `rows` starts with. Default: 5,000. */
  readonly rowCount?: number;
  /** The workload `ranges` fills this many ranges, deletes all their keys, and starts again. Default: its data only grows. */
  readonly emptiedRanges?: number;
  /** Whether those ranges are emptied only once, and stay empty. */
  readonly staysEmpty?: boolean;
};

const size = z.int().positive().exactOptional();
export const loadSchema: z.ZodType<Load> = z.object({
  statementPauseMs: size,
  valueSize: size,
  burstMs: size,
  emptiedRanges: size,
  staysEmpty: z.boolean().exactOptional(),
  rowCount: z.int().nonnegative().exactOptional(),
});
