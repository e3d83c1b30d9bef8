import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Driver } from "../../cluster/driver.ts";
import type { History } from "../../core/history/history.ts";
import type { Case } from "../case.ts";
import { execute } from "../execute.ts";
import { createRunFolder } from "../folder/run-folder.ts";

/** Runs a case in a temporary folder and returns only its history. */
export async function runForHistory(driver: Driver, testCase: Case): Promise<History> {
  const results = mkdtempSync(join(tmpdir(), "faultline-played-"));
  try {
    const { history } = await execute({
      testCase,
      driver,
      folder: createRunFolder(results, testCase.plan),
      interrupt: new AbortController().signal,
      onOp: () => {},
      onPhase: () => {},
      log: () => {},
    });
    return history;
  } finally {
    rmSync(results, { recursive: true, force: true });
  }
}
