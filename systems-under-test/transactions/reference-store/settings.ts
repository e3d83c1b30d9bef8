import {
  choice,
  defineSettings,
  flag,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";
import { LEVEL_NAMES } from "./levels.ts";

export const REFERENCE_SETTINGS = defineSettings("reference-store", {
  isolation: choice(
    LEVEL_NAMES,
    "strict-serializable",
    `the isolation level: ${LEVEL_NAMES.join(", ")}`,
  ),
  "step-ms": integer(10, "maximum pause between two micro-operations of a transaction", {
    most: 9_999,
  }),
  sessions: flag(
    true,
    "true: a transaction sees everything that its session saw before (read-atomic and stronger)",
  ),
});

export type ReferenceSettings = ValuesOf<typeof REFERENCE_SETTINGS>;
