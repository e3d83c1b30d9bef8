// The date at which the wall clocks of a simulation start.

import { z } from "zod";

/** Fixed, so that a seed is the same run on every day. */
export const DEFAULT_START_MS = Date.UTC(2026, 0, 1);

/** Linux's wall clock runs from 1970 to 2262. The margins leave room for clock faults. */
const [FIRST_YEAR, LAST_YEAR] = [1971, 2200];
export const EXPECTED_START_TIME = `"now", or a date from ${FIRST_YEAR} to ${LAST_YEAR} such as "2030-06-01" or "2030-06-01T12:00:00Z"`;

/** A time without a zone would be another instant on another machine. */
const isoSchema = z.union([z.iso.date(), z.iso.datetime({ offset: true })]);

export function isStartDate(given: unknown): given is Date | string {
  const date = given instanceof Date ? given : isoSchema.safeParse(given).data;
  const year = new Date(date ?? Number.NaN).getUTCFullYear();
  return year >= FIRST_YEAR && year <= LAST_YEAR;
}

/** The result is `now`, or a time in ISO 8601. */
export const startTimeSchema = z
  .custom<Date | string>(
    (it) => it === "now" || isStartDate(it),
    `the value must be ${EXPECTED_START_TIME}`,
  )
  .transform((it): string => (it === "now" ? it : new Date(it).toISOString()));

/** The field of a plan that is made at the time `now`. */
export function plannedStartTime(given: string | undefined, now: Date): { startTime?: string } {
  return given === undefined ? {} : { startTime: given === "now" ? now.toISOString() : given };
}

export function startMsOf({ startTime }: { readonly startTime?: string }): number {
  return startTime === undefined ? DEFAULT_START_MS : Date.parse(startTime);
}
