import { choice, defineSettings } from "../../kit/settings.ts";
import { VERSION_SETTINGS } from "../version-settings.ts";

export const SETTINGS = defineSettings("cassandra", {
  operations: choice(
    ["conditional", "quorum"],
    "conditional",
    "conditional: lightweight transactions (Paxos); quorum: plain quorum reads and writes, where the last write wins",
  ),
  ...VERSION_SETTINGS,
});
