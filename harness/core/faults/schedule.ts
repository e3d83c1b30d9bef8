import { z } from "zod";
import type { Json } from "../values/json.ts";
import { FAULT_NAMES } from "./faults.ts";

const jsonSchema: z.ZodType<Json> = z.json();

const operationSchema = z
  .object({
    /**
     * Milliseconds since the start of the run. If the client is busy then, the operation starts as soon as it is free.
     */
    atMs: z.number().nonnegative(),
    /** The generator thread, which identifies the client. */
    thread: z.number().int().nonnegative(),
    f: z.string(),
    key: jsonSchema.exactOptional(),
    value: jsonSchema,
  })
  .readonly();

/** The moment just before or after a simulated Node.js program writes to a socket or changes a file. */
export const ioMomentSchema = z
  .object({
    node: z.string(),
    when: z.enum(["before", "after"]),
    /** The peer and the content without its values: `db: DELETE FROM outbox WHERE id = *`, `disk: rename data.json`. */
    event: z.string(),
    /** With `after`: the peer has read only this part of the message. The sender can then be a server. Default: all. */
    percent: z.number().min(0).max(100).exactOptional(),
  })
  .readonly();

const faultSchema = z
  .object({
    fault: z.enum(FAULT_NAMES),
    startAtMs: z.number().nonnegative(),
    stopAtMs: z.number().nonnegative(),
    /** The value of the nemesis start operation, with all random choices resolved. */
    value: jsonSchema,
    /** The fault waits from `startAtMs` for this moment, and stops that much later. Default: it does not wait. */
    at: ioMomentSchema.exactOptional(),
  })
  .readonly();

/** All operations and faults of a run, with their times. */
export const scheduleSchema = z
  .object({
    operations: z.array(operationSchema).readonly(),
    faults: z.array(faultSchema).readonly(),
    /** Whether only the faults are fixed. The workload then generates the operations as in any run. Default: false. */
    generatesOperations: z.boolean().exactOptional(),
    /**
     * Whether the wait for recovery and the final operations follow, as in any run. `unprobed`: the wait sends requests
     * only if the system seems to be down. Default: they are in the list.
     */
    generatesEnd: z.union([z.boolean(), z.literal("unprobed")]).exactOptional(),
  })
  .readonly();

export type Schedule = z.infer<typeof scheduleSchema>;
export type ScheduledOperation = z.infer<typeof operationSchema>;
export type ScheduledFault = z.infer<typeof faultSchema>;
export type IoMoment = z.infer<typeof ioMomentSchema>;

/** For example: `just before worker1 -> db: DELETE FROM outbox WHERE id = *`. */
export function momentText({ event, node, percent, when }: IoMoment): string {
  return `just ${when} ${percent === undefined ? "" : `${percent}% of `}${node} -> ${event}`;
}
