import { choice, countOrAll, defineSettings } from "../../kit/settings.ts";

export const SETTINGS = defineSettings("nats", {
  reads: choice(
    ["leader", "direct"],
    "leader",
    "leader: the bucket's leader serves reads; direct: any replica serves them",
  ),
  replicas: countOrAll("number of nodes that store the bucket"),
});
