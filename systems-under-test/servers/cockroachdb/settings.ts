import { choice, defineSettings } from "../../kit/settings.ts";
import { VERSION_SETTINGS } from "../version-settings.ts";

export const SETTINGS = defineSettings("cockroachdb", {
  isolation: choice(
    ["serializable", "read-committed"],
    "serializable",
    "transaction isolation level: serializable or read-committed",
  ),
  ...VERSION_SETTINGS,
});
