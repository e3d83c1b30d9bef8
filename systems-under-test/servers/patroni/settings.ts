import { choice, defineSettings } from "../../kit/settings.ts";

export const SETTINGS = defineSettings("patroni", {
  replication: choice(
    ["asynchronous", "synchronous"],
    "asynchronous",
    "synchronous: a commit waits for a replica, and only that replica can be promoted; asynchronous: commits do not wait",
  ),
});
