// Stored suite files, queued jobs, `--json` and an old flag call the name of a suite run `night`. The code calls it `runName`.

import { z } from "zod";

export const STORED_RUN_NAME = "night";

/** The field to spread into the schema of a stored object. Transform the result with {@link withRunName}. */
export const storedRunNameField = { [STORED_RUN_NAME]: z.string() };

export function withRunName<Stored extends { readonly night: string }>({
  night,
  ...others
}: Stored): Omit<Stored, "night"> & { readonly runName: string } {
  return { ...others, runName: night };
}

/** A copy for storing or printing, in which every object that names a suite and its run uses the stored key. */
export function withStoredKeys(value: object): object {
  return JSON.parse(
    JSON.stringify(value, (_, part: unknown) => {
      if (typeof part !== "object" || part === null || !("suite" in part)) return part;
      return Object.fromEntries(
        Object.entries(part).map(([key, it]) => [key === "runName" ? STORED_RUN_NAME : key, it]),
      );
    }),
  );
}
