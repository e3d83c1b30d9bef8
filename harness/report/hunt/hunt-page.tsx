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

type Repeats = Readonly<Record<"failures" | "runs", number>>;

/** What a hunt found and reached. Folders are relative to the page, and times count from the start of the hunt. */
export interface HuntPage extends Coverage {
  /** Such as `etcd 3.4.16 on docker`. */
  readonly subject: string;
  readonly valid: Validity;
  readonly reason: string;
  /** The command that repeats the hunt. */
  readonly command: string;
  readonly findings: readonly {
    readonly name: string;
    readonly cause: string;
    readonly runs: number;
    readonly replay: string;
    readonly reason: string;
    readonly storyLines: readonly string[];
    readonly consequences: readonly string[];
    readonly functions?: readonly string[];
    readonly folder: string;
    readonly foundAfterMs: number;
    /** The smallest run that failed, and how often its plan did on real nodes. */
    readonly shrunk?:
      | { readonly folder: string; readonly repeats?: Repeats | undefined }
      | undefined;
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
      <Table
        caption={countOf(findings.length, "finding")}
        columns={["Finding", "Cause", "#Runs", "Replay"]}
      >
        {findings.map(({ cause, name, replay, runs }, at) => (
          <tr key={name}>
            <td class="said">
              <a href={`#finding-${at + 1}`}>{name}</a>
            </td>
            <td class="said">{cause}</td>
            <NumberCell name="runs">{runs}</NumberCell>
            <td class="said">
              <code>{replay}</code>
            </td>
          </tr>
        ))}
      </Table>
      {findings.map((it, at) => (
        <Finding key={it.name} id={`finding-${at + 1}`} {...it} />
      ))}
    </Section>
  );
}

function Finding({
  functions = [],
  id,
  shrunk,
  ...it
}: HuntPage["findings"][number] & { id: string }) {
  const { failures, runs } = shrunk?.repeats ?? {};
  return (
    <article id={id} class="proof">
      <h3>{it.name}</h3>
      <LongText text={it.reason.replace(/\.?\n/g, "; ")} />
      {it.storyLines.length > 0 && <pre>{it.storyLines.join("\n")}</pre>}
      {functions.length > 0 && <p>Code that ran only in failed runs: {functions.join(", ")}.</p>}
      {it.consequences.length > 0 && <p>Also seen as: {it.consequences.join("; ")}.</p>}
      <p>
        <a href={reportHref(it.folder)}>Original run</a>: found after{" "}
        {Math.round(it.foundAfterMs / 1_000)} s.
      </p>
      {shrunk && (
        <p>
          <a href={reportHref(shrunk.folder)}>Smallest run</a>:{" "}
          {runs ? `fails in ${failures} of ${countOf(runs, "replay")}` : "replays exactly"}.
        </p>
      )}
    </article>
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
