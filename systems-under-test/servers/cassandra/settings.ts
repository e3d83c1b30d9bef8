import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";

export const SETTINGS = defineServerSettings("cassandra", {
  operations: choice(
    ["conditional", "quorum"],
    "conditional",
    "conditional: lightweight transactions (Paxos); quorum: plain quorum reads and writes, where the last write wins",
  ),
  ...VERSION_SETTINGS,
});
