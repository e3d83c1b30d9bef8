import type { CodeTable, NoSites } from "./table.ts";

/** A table whose code a node has loaded. Breakpoints and the JVM's agent both implement this. */
export interface LoadedCode {
  readonly table: CodeTable;
  /** Has the next thread at each of these sites call {@link CodeListener.onArmedSite}. A restart may forget them. */
  arm(sites: readonly number[]): void;
}

export interface Arrival {
  /** What a stall would hold up. */
  readonly unit: "goroutine" | "thread";
  /** Whether it has never used a TCP or UDP socket. */
  readonly isBackground: boolean;
}

/** The length of a stall in microseconds. Only `again` leaves the site armed. */
export type Decision = number | "pass" | "again";

/** Makes all decisions about the code sites of one node. */
export interface CodeListener {
  /** Whether any site will be armed in this run. */
  readonly mayArm: boolean;
  /** Call this again with a table that has lost its armed sites. */
  onLoaded(code: LoadedCode): void;
  onNoSites(notice: NoSites): void;
  onArmedSite(table: CodeTable, site: number, arrival: Arrival): Decision;
}

/** Returns one byte for each site of a table, which the simulator sets to 1 when that site runs. */
export type CoverageSink = (table: CodeTable, path?: string) => Uint8Array;

let sink: CoverageSink | null = null;

/** Collects the coverage of this process's runs whose plans have `stepper.sites`, until the result is called. */
export function collectCoverage(given: CoverageSink): () => void {
  sink = given;
  return () => {
    sink = null;
  };
}

/**
 * Null unless coverage is collected. No run may depend on these bytes, because they come from earlier runs.
 * @param path of the table's file, whose time shows whether a source file is newer.
 */
export function coverageOf(table: CodeTable, path?: string): Uint8Array | null {
  return sink?.(table, path) ?? null;
}
