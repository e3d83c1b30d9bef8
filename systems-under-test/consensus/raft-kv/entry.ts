import { z } from "zod";
import { CHANGES } from "../../kit/building-blocks/key-value/command.ts";

export const naturalSchema = z.number().int().nonnegative();

const voters = z.array(z.string()).min(1).readonly();
export const configurationSchema = z.object({ voters, next: voters.nullable() }).readonly();

const commandSchema = z.discriminatedUnion("op", [
  z.object({ op: z.literal("noop") }),
  ...CHANGES,
  z.object({ op: z.literal("configure"), configuration: configurationSchema }),
]);

export const entrySchema = z.object({
  index: naturalSchema.min(1),
  term: naturalSchema,
  command: commandSchema,
});

/** A command for the replicated state machine. `client` and `id` identify the originating request. */
export type Command = Readonly<z.infer<typeof commandSchema>>;

/** A log entry (Raft paper, section 5.3). Indexes start at 1. */
export type Entry = Readonly<z.infer<typeof entrySchema>>;
