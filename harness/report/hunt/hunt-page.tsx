import { renderToString } from "preact-render-to-string";
import { countOf, countText } from "../../core/text/numbers.ts";
import { showHidden } from "../../core/text/visible.ts";
import type { Validity } from "../../core/verdicts/verdict.ts";
import { headlineOf } from "../facts/headline.ts";
import { htmlDocument } from "../html/document.ts";
import { Command, Headline, LongText, Section, Tiles, ValidityBadge } from "../html/parts.tsx";
import { NumberCell, Table } from "../html/table.tsx";
import { reportHref } from "../suite/report-href.ts";
import { type CodePage, CodeSection } from "./code-section.tsx";
import { BehaviorCurve, type Coverage, CoverageGrid } from "./coverage.tsx";

/** What a hunt found and reached. Folders are relative to the page, and times count from the start of the hunt. */
export interface HuntPage extends Coverage {
  /** Such as `etcd 3.4.16 on docker`. */
  readonly subject: string;
  readonly valid: Validity;
  readonly reason: string;
  /** The command that repeats the hunt. */
  readonly command: string;
  readonly findings: readonly {
    readonly group: string;
    readonly reason: string;
    readonly folder: string;
    readonly foundAfterMs: number;
    /** The smallest run that failed, and how often its plan did. */
    readonly shrunk?: { readonly folder: string; readonly failures: number; readonly runs: number };
  }[];
  readonly reached: readonly { readonly label: string; readonly count: number }[];
  readonly crashedSites: readonly string[];
  readonly neverHappened: readonly string[];
  readonly code: CodePage | null;
  readonly runs: readonly {
    readonly seed: number;
    readonly valid: Validity;
    /** The run's nodes, workloads and faults. */
    readonly description: string;
    readonly reason: string;
    /** Null if the run was not kept. */
    readonly folder: string | null;
  }[];
}

/** A hunt on real nodes as one HTML page. */
export function renderHunt(data: HuntPage): string {
  const { sign, tone, word } = headlineOf(data.valid);
  const title = `${word}: hunt of ${data.subject}`;
  const body = renderToString(
    <main>
      <Headline tone={tone} sign={sign}>
        <h1>{title}</h1>
        <p class="reason">{data.reason}</p>
        <Command command={data.command} />
      </Headline>
      {data.findings.length > 0 && <Findings {...data} />}
      <Section id="reached" title="What the hunt reached">
        <Tiles tiles={data.reached.map(({ count, label }) => [label, countText(count)])} />
        <CoverageGrid {...data} />
        <BehaviorCurve {...data} />
      </Section>
      <List id="sites" title="Crashed I/O sites" items={data.crashedSites} />
      <List id="never" title="What never happened" items={data.neverHappened} />
      {data.code && <CodeSection {...data.code} />}
      <Runs {...data} />
    </main>,
  );
  return htmlDocument(showHidden(renderToString(<title>{title}</title>)), showHidden(body), "");
}

function Findings({ findings }: HuntPage) {
  return (
    <Section id="findings" title="Findings">
      {findings.map(({ folder, foundAfterMs, group, reason, shrunk }) => (
        <article key={group} class="proof">
          <h3>{group}</h3>
          <LongText text={reason.replace(/\.?\n/g, "; ")} />
          <p>
            <a href={reportHref(folder)}>First run</a>: found after{" "}
            {Math.round(foundAfterMs / 1_000)} s.
          </p>
          {shrunk && (
            <p>
              <a href={reportHref(shrunk.folder)}>Smallest run</a>: fails in {shrunk.failures} of{" "}
              {countOf(shrunk.runs, "replay")}.
            </p>
          )}
        </article>
      ))}
    </Section>
  );
}

function List({ id, items, title }: { id: string; items: readonly string[]; title: string }) {
  if (items.length === 0) return null;
  return (
    <Section id={id} title={title}>
      <ul class="cell-names">
        {items.map((item) => (
          <li key={item}>{item}</li>
        ))}
      </ul>
    </Section>
  );
}

function Runs({ runs }: HuntPage) {
  return (
    <Section id="runs" title="Runs">
      <Table caption={countOf(runs.length, "run")} columns={["#Seed", "Verdict", "Plan", "Reason"]}>
        {runs.map(({ description, folder, reason, seed, valid }) => (
          <tr key={seed}>
            <NumberCell name="seed">
              {folder === null ? seed : <a href={reportHref(folder)}>{seed}</a>}
            </NumberCell>
            <td>
              <ValidityBadge valid={valid} />
            </td>
            <td class="said">{description}</td>
            <td class="said">
              <LongText text={reason} chars={160} />
            </td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
