import { choice, countOrAll } from "../../../harness/system/settings.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";

export const SETTINGS = defineServerSettings("nats", {
  reads: choice(
    ["leader", "direct"],
    "leader",
    "leader: the bucket's leader serves reads; direct: any replica serves them",
  ),
  replicas: countOrAll("number of nodes that store the bucket"),
  ...VERSION_SETTINGS,
});
