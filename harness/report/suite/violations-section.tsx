import type { SuiteRunResult, TrackRecord } from "../../core/suites/suite-run-result.ts";
import { countOf } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import { Command, Section } from "../html/parts.tsx";
import { anomalyText, hitText } from "./labels.ts";

const COMMAND_CHARS = 2_000;

/** Lists violations by fingerprint, most recently seen first, each with a command to reproduce it. */
export function ViolationsSection({ suiteRun }: { readonly suiteRun: SuiteRunResult }) {
  const { quarantine, records } = suiteRun;
  return (
    <Section id="violations" title="Violations by fingerprint">
      {records.length === 0 ? <p>No violations have been found.</p> : null}
      {records.map((record) => (
        <Violation
          key={record.fingerprint}
          record={record}
          entry={quarantine.find(({ fingerprint }) => fingerprint === record.fingerprint)}
        />
      ))}
    </Section>
  );
}

interface ViolationProps {
  readonly record: TrackRecord;
  readonly entry: SuiteRunResult["quarantine"][number] | undefined;
}

function Violation({ entry, record }: ViolationProps) {
  const { anomaly, example, fingerprint, firstSeen, lastSeen, nemesis, runsSinceSeen } = record;
  const facts: readonly (readonly [string, string])[] = [
    ["Fingerprint", fingerprint],
    ["First seen", seenText(firstSeen)],
    ["Last seen", `${seenText(lastSeen)}${quietText(runsSinceSeen)}`],
    ["Reproduced in", hitText(record)],
  ];
  return (
    <article class="proof" id={fingerprint}>
      <h3>
        {oneLine(anomalyText(anomaly), 160)}
        <span class="muted">
          {" "}
          in {record.system} / {record.workload} under {nemesis ?? "the default faults"}
        </span>
      </h3>
      <dl class="identity">
        {facts.map(([term, value]) => (
          <div key={term}>
            <dt>{term}</dt>
            <dd>{value}</dd>
          </div>
        ))}
        {entry === undefined ? null : (
          <div>
            <dt>Quarantine</dt>
            <dd>
              <a href={safeLink(entry.link)}>
                {entry.owner}, {entry.isExpired ? "expired" : "until"} {entry.until}
              </a>
            </dd>
          </div>
        )}
      </dl>
      <Command command={oneLine(example.result.reproduce, COMMAND_CHARS)} />
    </article>
  );
}

function quietText(count: number): string {
  return count === 0 ? "" : `, not seen for ${countOf(count, "suite run")}`;
}

function seenText({ commit, runName: run }: TrackRecord["firstSeen"]): string {
  return commit === null ? run : `${run} (${commit.slice(0, 7)})`;
}

/** Allows only HTTP links, so that a link cannot run a script. */
function safeLink(link: string): string {
  return /^https?:/i.test(link) ? link : "#";
}
