import type { z } from "zod";
import { HarnessError } from "../../harness/core/errors.ts";
import type { DiskContents } from "../../harness/node/program.ts";

/**
 * Parses the records of a file on the node's disk. A missing file has no records.
 * @throws HarnessError naming the first record that does not match the schema.
 */
export function readRecords<Record>(
  system: string,
  contents: DiskContents,
  file: string,
  schema: z.ZodType<Record>,
): readonly Record[] {
  return (contents.get(file) ?? []).map((raw, position) => {
    const parsed = schema.safeParse(raw);
    if (parsed.success) return parsed.data;
    throw incompatibleDisk(
      system,
      `record ${position + 1} of disk file '${file}' has an unexpected format: ${JSON.stringify(raw)}`,
    );
  });
}

export function incompatibleDisk(system: string, problem: string): HarnessError {
  return new HarnessError(`${system}: ${problem}`, {
    hint: "Check that this node's data folder was written by the same system, settings and version.",
  });
}
