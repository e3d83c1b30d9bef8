import { exitWithParent } from "../../node/exit-with-parent.ts";

// A job is one `faultline run` in a separate process, which exits as soon as its parent does. The reaper processes then
// clean up the job's nodes and containers.
const stopWatchingParent = exitWithParent();

await import("../main.ts");

stopWatchingParent();
process.disconnect?.();
