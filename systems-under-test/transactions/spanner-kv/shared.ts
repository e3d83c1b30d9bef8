import type { NodeId } from "../../../harness/core/ids.ts";
import type { Env } from "../../../harness/node/program.ts";
import type { Setup } from "../../kit/program-system.ts";
import type { SpannerBug } from "./bugs.ts";
import type { Message } from "./messages.ts";
import type { SpannerSettings } from "./settings.ts";

export type SpannerSetup = Setup<SpannerSettings, SpannerBug>;

/** Transaction events that the invariants observe. */
export type Milestone =
  | { readonly kind: "started"; readonly id: string }
  /** A replica applied an outcome. `timestamp` is null for an abort. */
  | { readonly kind: "decided"; readonly id: string; readonly timestamp: number | null }
  | { readonly kind: "wrote"; readonly key: string; readonly timestamp: number }
  /** A snapshot read returned the version of `key` that was committed at `version`, or 0 if there was none. */
  | {
      readonly kind: "read";
      readonly id: string;
      readonly key: string;
      readonly timestamp: number;
      readonly version: number;
    };

/** What the components of one node share. */
export interface Shared extends SpannerSetup {
  readonly env: Env;
  /** `to` can be the node itself. */
  readonly send: (to: NodeId, message: Message) => void;
  readonly mark: (milestone: Milestone) => void;
}

/** TrueTime's `TT.now()`: an interval that contains the true time, if the clock's error is within the bound. */
export function trueTime({ env, settings }: Shared): { earliest: number; latest: number } {
  const nowMs = env.clock.realtime();
  return { earliest: nowMs - settings.uncertaintyMs, latest: nowMs + settings.uncertaintyMs };
}
