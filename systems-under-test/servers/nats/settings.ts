import { choice, countOrAll } from "../../../harness/system/settings.ts";
import { defineServerSettings, tuning, VERSION_SETTINGS } from "../server-settings.ts";

export const TUNING = {
  "max-outstanding-catchup": tuning(
    "the bytes in flight to replicas that are catching up",
    "32768",
  ),
};

export const SETTINGS = defineServerSettings("nats", {
  reads: choice(
    ["leader", "direct"],
    "leader",
    "leader: the bucket's leader serves reads; direct: any replica serves them",
  ),
  replicas: countOrAll("number of nodes that store the bucket"),
  ...VERSION_SETTINGS,
  ...TUNING,
});
