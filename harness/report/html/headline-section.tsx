import { displayFaultName } from "../../core/faults/fault-types.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { durationText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import { UNKNOWN_CAUSE_TEXTS } from "../../core/verdicts/unknown-cause.ts";
import { transactionAnomalyIn } from "../facts/anomaly-label.ts";
import { beyondClaimText } from "../facts/beyond-claim.ts";
import { commandsOf } from "../facts/commands.ts";
import { headlineOf, nonValidResults } from "../facts/headline.ts";
import { rolesText } from "../facts/node-groups.ts";
import { notTestedTexts } from "../facts/not-tested.ts";
import type { ReportFinding } from "../facts/report-findings.ts";
import { skippedOperationTexts } from "../facts/skipped-operations.ts";
import { violatedGuarantee } from "../facts/violated-guarantee.ts";
import type { RunData } from "../run-data.ts";
import { Command, Headline, LongText, ValidityBadge } from "./parts.tsx";

/** The reason can be shortened because the counterexample section has the full explanation. */
const REASON_CHARS = 400;
const EXPANDED_NOT_TESTED = 4;

interface HeadlineSectionProps {
  readonly data: RunData;
  readonly findings: readonly ReportFinding[];
}

/** The report's header: verdict, anomaly, reason and run parameters. */
export function HeadlineSection({ data, findings }: HeadlineSectionProps) {
  const { verdict } = data;
  const { tone, word, sign } = headlineOf(verdict.valid, data.unchecked);
  const beyondClaim = beyondClaimText(data);
  return (
    <Headline tone={tone} sign={sign}>
      <h1>
        {word}
        {verdict.interrupted ? <span class="badge badge-interrupted">INTERRUPTED</span> : null}
      </h1>
      <Anomaly findings={findings} />
      {verdict.unknownBecause && (
        <p class="happened">{UNKNOWN_CAUSE_TEXTS[verdict.unknownBecause]}</p>
      )}
      <div class="reason">
        <LongText text={verdict.reason} chars={REASON_CHARS} />
      </div>
      <NotTested data={data} />
      <Guarantee data={data} />
      {beyondClaim === null ? null : <p class="beyond-claim">{oneLine(beyondClaim, 300)}</p>}
      <OtherResults data={data} />
      <SkippedOperations data={data} />
      <RunParameters data={data} />
      <NextCommand data={data} />
    </Headline>
  );
}

/** Names and defines a transaction anomaly, because few readers know codes such as G2-item. */
function Anomaly({ findings }: Pick<HeadlineSectionProps, "findings">) {
  const anomaly = transactionAnomalyIn(findings);
  if (anomaly === null) return null;
  const { code, meaning, name } = anomaly;
  return (
    <p class="happened">
      <b>{name}</b>
      {code === null ? null : <span class="muted"> ({code})</span>}
      {meaning === null ? null : `: ${meaning}`}
    </p>
  );
}

/** Many entries are collapsed, because `--faults all` often skips ten faults. */
function NotTested({ data: { verdict } }: { readonly data: RunData }) {
  const all = notTestedTexts(verdict);
  if (all.length === 0) return null;
  const list = (texts: readonly string[]) => (
    <ul>
      {texts.map((text) => (
        <li key={text}>{oneLine(text, REASON_CHARS)}</li>
      ))}
    </ul>
  );
  // A violation stands whatever was not tested, and its counterexample must stay on the first screen.
  if (verdict.valid === false)
    return (
      <details class="not-tested">
        <summary>Not tested ({all.length})</summary>
        {list(all)}
      </details>
    );
  const folded = all.slice(EXPANDED_NOT_TESTED);
  return (
    <div class="not-tested">
      <b>Not tested</b>
      {list(all.slice(0, EXPANDED_NOT_TESTED))}
      {folded.length === 0 ? null : (
        <details>
          <summary>{folded.length} more</summary>
          {list(folded)}
        </details>
      )}
    </div>
  );
}

function Guarantee({ data: { verdict } }: { readonly data: RunData }) {
  const broken = violatedGuarantee(verdict);
  if (verdict.valid !== false || broken === null) return null;
  const { name, promise } = broken;
  return (
    <p class="promise">
      <span class="muted">Violated guarantee:</span> {name === null ? null : <b>{name}</b>}
      {name === null ? promise : `: ${promise}`}.
    </p>
  );
}

/** Invalid and unknown checker results whose reason differs from the verdict's. */
function OtherResults({ data: { verdict } }: { readonly data: RunData }) {
  const others = nonValidResults(verdict).filter(({ reason }) => reason !== verdict.reason);
  if (others.length === 0) return null;
  return (
    <ul class="objections">
      {others.map(({ checker, valid, reason }) => (
        <li key={checker}>
          <ValidityBadge valid={valid} /> <b>{oneLine(checker, 60)}</b>:{" "}
          <LongText text={reason} chars={REASON_CHARS} />
        </li>
      ))}
    </ul>
  );
}

/** Lists skipped operations, because the verdict covers only those that were checked. */
function SkippedOperations({ data }: { readonly data: RunData }) {
  const texts = skippedOperationTexts(data);
  if (texts.length === 0) return null;
  return (
    <ul class="objections">
      {texts.map((text) => (
        <li key={text}>
          <b>Not checked</b>: <LongText text={text} chars={REASON_CHARS} />
        </li>
      ))}
    </ul>
  );
}

/** The command that reproduces the run or checks a stopped run. The Reproduce section lists all commands. */
function NextCommand({ data }: { readonly data: RunData }) {
  const { reproduce, check } = commandsOf(data);
  if (data.unchecked === "stopped")
    return <Command caption="Check the recorded history" command={check} />;
  return reproduce === "" ? null : <Command command={reproduce} />;
}

function RunParameters({ data: { verdict, plan } }: { readonly data: RunData }) {
  // The plan lacks custom faults, and faults that a test injected by hand.
  const faults = new Set([...(plan?.faults ?? []), ...Object.keys(verdict.nemesis)]);
  const facts: readonly (readonly [string, string])[] = [
    ["System", verdict.system],
    ["Version", plan?.serverVersion ?? ""],
    [
      "Settings",
      Object.entries(plan?.settings ?? {})
        .map((pair) => pair.join("="))
        .join(", "),
    ],
    ["Workload", verdict.workload],
    ["Driver", verdict.driver],
    ["Nodes", rolesText(plan) ?? (plan ? String(plan.nodes.length) : "")],
    ["Faults", [...faults].map(displayFaultName).join(", ") || (plan ? "none" : "")],
    ["Planted bugs", verdict.bugs.join(", ")],
    ["Seed", String(verdict.seed)],
    ["Started", verdict.startedAt.replace("T", " ").replace(/(\.\d+)?Z$/, " UTC")],
    ["Duration", durationText(verdict.durationMs * NS_PER_MS)],
    ["Faultline", plan ? `${plan.versions.faultline} on Node.js ${plan.versions.node}` : ""],
  ];
  return (
    <dl class="identity">
      {facts
        .filter(([, value]) => value !== "")
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{oneLine(value, 200)}</dd>
          </div>
        ))}
    </dl>
  );
}
