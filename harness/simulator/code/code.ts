// The entry of code sites: the places in an unmodified program at which the simulator sees coverage and stalls threads.

export { tableOfBinary } from "./binaries/binaries.ts";
export { ASM, agentBinds, installAgent, installedAgent } from "./jvm/installation.ts";
export { JvmAgent, withoutAgent } from "./jvm/jvm-agent.ts";
export {
  type CodeListener,
  collectCoverage,
  coverageOf,
} from "./loaded-code.ts";
export { RunCode } from "./run-code.ts";
export type { Stalls } from "./stalls.ts";
export { type CodeTable, focusOn, KIND, placeOf } from "./table.ts";
export { cachedTable } from "./table-cache.ts";
