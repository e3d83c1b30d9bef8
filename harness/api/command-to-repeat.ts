import { SEED_VARIABLE } from "../run/case.ts";

/** The command that repeats what a test did: its seed comes back by a variable. */
export function testCommand(seed: number): string {
  return `${SEED_VARIABLE}=${seed} ${runner()}`;
}

function runner(): string {
  if (process.env.VITEST) return "npx vitest run";
  if (process.env.JEST_WORKER_ID) return "npx jest";
  return `node ${process.argv[1] ?? ""}`.trim();
}
