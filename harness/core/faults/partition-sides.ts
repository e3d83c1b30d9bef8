import { z } from "zod";
import type { JsonObject } from "../values/json.ts";

/** The checker in verdict.json whose details give the availability of each side of each partition. */
export const PARTITION_SIDES_CHECKER = "partition-sides";

const servedSchema = z.object({ asked: z.number(), ok: z.number() }).readonly();

const sidesSchema = z
  .object({
    /** How the system behaved on sides without a majority. */
    underPartition: z.enum(["available", "consistent", "partly available", "not measured"]),
    /** Totals over all partitions. */
    majority: servedSchema,
    minority: servedSchema,
    /** Latency without partitions. */
    withoutCut: z
      .object({
        /** Whether operations waited for other nodes. Measurable only if the network delay is known. */
        stand: z.enum(["low latency", "consistent", "partly low latency", "not measured"]),
        /** By operation type. */
        medianMs: z.record(z.string(), z.number()).readonly(),
        /** The same medians in round trips between nodes. Null if the mean delay is unknown. */
        roundTrips: z.record(z.string(), z.number()).readonly().nullable(),
      })
      .readonly(),
    cuts: z
      .array(
        z.object({
          fromMs: z.number(),
          toMs: z.number(),
          description: z.string(),
          sides: z
            .array(
              z.object({
                nodes: z.array(z.string()).readonly(),
                asked: z.number(),
                ok: z.number(),
                okByF: z.record(z.string(), z.number()).readonly(),
              }),
            )
            .readonly(),
        }),
      )
      .readonly(),
  })
  .readonly();
export type PartitionSides = z.infer<typeof sidesSchema>;

/** Parses a checker's details. Null if the run had no partition. */
export function partitionSidesIn(details: JsonObject | undefined): PartitionSides | null {
  const parsed = sidesSchema.safeParse(details);
  return parsed.success && parsed.data.cuts.length > 0 ? parsed.data : null;
}
