import type { Checker } from "../../core/verdicts/checker.ts";
import { renderFinding } from "../../core/verdicts/render.ts";
import { verdictOn } from "../findings.ts";
import type { NamedChecker } from "../named-checker.ts";
import { whyNothingIsProven } from "../nothing-succeeded.ts";
import { recordedIn } from "./recorded.ts";
import { ANOMALIES, violationsOf } from "./violations.ts";

export const WATCH_STREAMS: NamedChecker = {
  name: "watch-streams",
  summary: "watches are ordered, unique, reliable, atomic, resumable and bookmarkable",
  create: watchStreamsChecker,
};

/** Checks the guarantees for watches in https://etcd.io/docs/v3.5/learning/api_guarantees/. */
export function watchStreamsChecker(): Checker {
  return {
    name: WATCH_STREAMS.name,
    anomalies: ANOMALIES,
    async check(history) {
      const folders = [...history.byKey().values()].map((it) => recordedIn(it, history));
      const findings = folders
        .flatMap((folder) => folder.watches.flatMap((watch) => violationsOf(watch, folder)))
        .map((draft) => renderFinding(draft, history));
      const watches = folders.flatMap((it) => it.watches);
      const responses = watches.flatMap((it) => it.responses);
      const details = {
        watches: watches.length,
        events: responses.reduce((sum, { events = [] }) => sum + events.length, 0),
        progressNotifications: responses.filter((it) => it.progress !== undefined).length,
        compactedWatches: responses.filter((it) => it.compacted !== undefined).length,
      };
      const unknownReason = whyNothingIsProven(history) ?? "No watch received any event.";
      return verdictOn(findings, details.events > 0 ? null : unknownReason, { details });
    },
  };
}
