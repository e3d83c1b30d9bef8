import { integer } from "../../../harness/system/settings.ts";
import { defineServerSettings, tuning, VERSION_SETTINGS } from "../server-settings.ts";

export const TRANSLOG_TUNING = {
  "flush-threshold-size": tuning("the size of a shard's translog that forces a flush", "32kb"),
  "generation-threshold-size": tuning("the size of one file of the translog", "8kb"),
};

export const ALLOCATION_TUNING = {
  "delayed-timeout": tuning("the time before a lost node's shards are copied to another", "0s"),
};

export const SETTINGS = defineServerSettings("opensearch", {
  "check-timeout-millis": {
    ...integer(1_500, "timeout of a health check; a node is dropped after two", { least: 400 }),
    stress: ["800"],
  },
  ...VERSION_SETTINGS,
  ...TRANSLOG_TUNING,
  ...ALLOCATION_TUNING,
});
