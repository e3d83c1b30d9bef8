import {
  choice,
  defineSettings,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";

export const PBFT_SETTINGS = defineSettings("pbft-kv", {
  liars: choice(
    ["tolerated", "none"],
    "tolerated",
    "tolerated: up to f of 3f + 1 nodes can be Byzantine; none: f = 0, so clients trust any one reply",
  ),
  "request-timeout-ms": integer(
    400,
    "how long a node waits for a request to execute before it asks for a view change",
    { least: 50 },
  ),
  "checkpoint-every": integer(
    16,
    "number of batches between checkpoints, at which nodes compare states and truncate their logs",
  ),
});

export type PbftSettings = ValuesOf<typeof PBFT_SETTINGS>;
