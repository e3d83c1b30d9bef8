import { earlyHangNs } from "../../core/faults/early-hang.ts";
import { episodeTitle } from "../../core/faults/episode-title.ts";
import { episodesIn } from "../../core/faults/episodes.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { stuckIn } from "../../core/history/notes.ts";
import { NS_PER_S } from "../../core/ids.ts";
import { type CheckerResult, withDoubts } from "../../core/verdicts/verdict.ts";
import { checkRecovery, type RecoveryRules } from "./did-not-recover.ts";

const KINDS = {
  cluster: ["no-recovery: write not served", "it is stuck, and acknowledged no write"],
  node: ["stuck: a node does not serve", "its requests kept failing"],
  replica: ["stuck: a replica gets no writes", "its own copy of the data got no new write"],
} as const;

/** The result of a run that waited in vain for a node after a fault. Null for any other run. */
export function stuckNode(history: History, rules: RecoveryRules): CheckerResult | null {
  const stuck = stuckIn(history);
  if (stuck === undefined) return null;
  const { error, index, kind, nodes, types, waitedMs } = stuck;
  const [[node, ...others], [name, usual]] = [nodes, KINDS[kind]];
  const symptom = types ? `its '${types.join("' and '")}' requests kept failing` : usual;
  const before = history.before(index);
  const episode = episodesIn(before).at(-1);
  const starts = faultRecords(before).filter(
    ({ record }) => record.phase === "start" && record.outcome !== "skipped",
  );
  const hangNs = earlyHangNs(history);
  const latest = episode
    ? starts.filter(({ op }) => op.index > episode.op.index)
    : starts.slice(-1);
  const steps = hangNs === null ? latest : [];
  const faults = steps.map(({ record }) => record.description).join("; ");
  const like = others.length > 0 ? `, like ${others.join(" and ")}` : "";
  const who = kind === "cluster" ? "The system did not recover" : `Node ${node} is stuck${like}`;
  const blamed = episode ? `the episode '${episodeTitle(history, episode)}'` : "the last fault";
  const lastError = error && ` Last error: ${error}.`;
  const reason =
    hangNs === null
      ? `${who}: ${symptom} in the ${waitedMs / 1_000} s after ${blamed}${faults && ` (${faults})`}.${lastError} If it needs longer, set recoveryTimeout.`
      : `${kind === "cluster" ? "The system hangs" : who}: ${symptom} from ${(hangNs / NS_PER_S).toFixed(2)} s on, before any fault was injected.${lastError} Try the run with --faults none.`;
  // An outage of the whole system has the same name as at the end of a run.
  const outage = kind === "cluster" ? checkRecovery(before, rules) : null;
  const ops = [...steps.map(({ op }) => op.index), index];
  const doubt = { name: outage?.doubts?.[0]?.name ?? `availability/${name}`, reason, ops };
  const details = { ...(outage && { didNotRecover: [] }), ...outage?.details, stuck: nodes };
  return withDoubts({ valid: "unknown", details }, [{ ...doubt, ...(node && { node }) }]);
}
