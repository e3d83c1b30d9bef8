import {
  choice,
  defineSettings,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";
import type { Setup } from "../../kit/program-system.ts";
import type { TextEditorBug } from "./bugs.ts";

export const TEXT_EDITOR_SETTINGS = defineSettings("text-editor", {
  algorithm: choice(
    ["jupiter", "rga"],
    "jupiter",
    "how concurrent edits are merged: jupiter (operational transformation, with n1 as the server), rga (a list CRDT, without a server)",
  ),
  "lag-ms": integer(50, "how long a node collects edits before it sends them", { most: 500 }),
});

export type TextEditorSetup = Setup<ValuesOf<typeof TEXT_EDITOR_SETTINGS>, TextEditorBug>;
