import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Driver } from "../../cluster/driver.ts";
import { type FaultRecord, faultRecord } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import type { Case } from "../case.ts";
import { execute } from "../execute.ts";
import { createRunFolder } from "../folder/run-folder.ts";

/**
 * Runs a case in a temporary folder and returns only its history.
 * @param isEnough gets the fault records so far. Once it returns true, the run heals its faults and ends.
 */
export async function runForHistory(
  driver: Driver,
  testCase: Case,
  isEnough?: (records: readonly FaultRecord[]) => boolean,
): Promise<History> {
  const results = mkdtempSync(join(tmpdir(), "faultline-played-"));
  const interrupt = new AbortController();
  const records: FaultRecord[] = [];
  try {
    const { history } = await execute({
      testCase,
      driver,
      folder: createRunFolder(results, testCase.plan),
      interrupt: interrupt.signal,
      onOp(op) {
        const record = faultRecord(op);
        if (record === null) return;
        records.push(record);
        if (isEnough?.(records)) interrupt.abort();
      },
      onPhase: () => {},
      log: () => {},
    });
    return history;
  } finally {
    rmSync(results, { recursive: true, force: true });
  }
}
