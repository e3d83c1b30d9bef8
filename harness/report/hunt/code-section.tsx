import { countOf, countText, shareText } from "../../core/text/numbers.ts";
import { Notes, Section } from "../html/parts.tsx";

/** Consecutive lines of source. A line without code has no state. */
export type Listing = readonly {
  readonly number: number;
  readonly text: string;
  readonly state?: "ran" | "missed" | "error-path";
}[];

interface Counted {
  readonly name: string;
  readonly covered: number;
  readonly lines: number;
}

interface SourceFile extends Counted {
  readonly id: string | undefined;
  readonly remark: string | null;
  readonly listing: Listing | null;
}

interface Gap {
  readonly file: string;
  /** Undefined if the page lacks the file's source. */
  readonly fileId: string | undefined;
  readonly line: number;
  readonly function: string;
  readonly missedLines: number;
  readonly excerpt: Listing | null;
}

export interface CodePage {
  readonly total: string;
  readonly notices: readonly string[];
  readonly missedBranches: number;
  readonly errorPaths: number;
  /** The most important missed branches, and the most important error paths. */
  readonly gaps: readonly Gap[];
  readonly errors: readonly Gap[];
  readonly folders: readonly (Counted & { readonly files: readonly SourceFile[] })[];
  readonly unlistedFiles: number;
}

const OPEN_GAPS = 5;
const OPEN_FOLDERS = 12;

export function CodeSection(code: CodePage) {
  return (
    <Section id="code" title="Code coverage">
      {code.notices.map((it) => (
        <p key={it} class="source-notice">
          {it}
        </p>
      ))}
      {code.folders.length > 0 && (
        <>
          <p>
            The runs covered {code.total} All lines are in <a href="coverage.lcov">coverage.lcov</a>
            .
          </p>
          <p class="source-legend">
            <span class="ran">ran</span> <span class="missed">never ran</span>{" "}
            <span class="error-path">error path that never ran</span>
          </p>
          <Gaps {...code} />
          <Folders {...code} />
        </>
      )}
    </Section>
  );
}

function Gaps({ errorPaths, errors, gaps, missedBranches }: CodePage) {
  const folded = (what: string, some: readonly Gap[], count: number) =>
    some.length > 0 && (
      <details class="source-group">
        <summary>
          {what} ({count > some.length && `${some.length} of `}
          {countText(count)})
        </summary>
        {some.map(gapView)}
      </details>
    );
  return (
    <>
      <h3>Missed branches of functions that ran: {countText(missedBranches)}</h3>
      {gaps.slice(0, OPEN_GAPS).map(gapView)}
      {folded("More missed branches", gaps.slice(OPEN_GAPS), missedBranches - OPEN_GAPS)}
      {folded("Error paths", errors, errorPaths)}
    </>
  );
}

function gapView({ excerpt, file, fileId, function: name, line, missedLines }: Gap) {
  const place = `${file}:${line}`;
  return (
    <div key={place}>
      <p>
        {fileId ? <a href={`#${fileId}-${line}`}>{place}</a> : place} in <code>{name}</code>{" "}
        <span class="muted">({countOf(missedLines, "line")})</span>
      </p>
      {excerpt && <Source listing={excerpt} />}
    </div>
  );
}

function Folders({ errors, folders, gaps, unlistedFiles }: CodePage) {
  const targets = new Set([...gaps, ...errors].map((it) => `${it.fileId}-${it.line}`));
  const views = folders.map((folder) => (
    <details key={folder.name} class="source-group">
      <summary>
        <Share {...folder} name={`${folder.name}/`} remark={null} />
      </summary>
      {folder.files.map((it) => fileView(it, targets))}
    </details>
  ));
  const unlisted = `This list omits ${countOf(unlistedFiles, "file")}. Choose files with --focus.`;
  return (
    <>
      <h3>Source files</h3>
      {views.slice(0, OPEN_FOLDERS)}
      {views.length > OPEN_FOLDERS && (
        <details class="source-group">
          <summary>More folders ({countText(views.length - OPEN_FOLDERS)})</summary>
          {views.slice(OPEN_FOLDERS)}
        </details>
      )}
      <Notes notes={unlistedFiles > 0 ? [unlisted] : []} />
    </>
  );
}

function fileView(file: SourceFile, targets: ReadonlySet<string>) {
  const idOf = (line: number) => [`${file.id}-${line}`].find((it) => targets.has(it));
  return file.listing ? (
    <details key={file.name}>
      <summary>
        <Share {...file} />
      </summary>
      <Source listing={file.listing} idOf={idOf} />
    </details>
  ) : (
    <div key={file.name}>
      <Share {...file} />
    </div>
  );
}

function Share({ covered, lines, name, remark }: Counted & Pick<SourceFile, "remark">) {
  return (
    <>
      {name}{" "}
      <span class="muted">
        {shareText(covered, lines)} of {countOf(lines, "line")}
        {remark && `; ${remark}`}
      </span>
    </>
  );
}

interface SourceProps {
  readonly listing: Listing;
  readonly idOf?: (line: number) => string | undefined;
}

function Source({ idOf, listing }: SourceProps) {
  return (
    <ol class="source" start={listing[0]?.number}>
      {listing.map(({ number, state, text }) => (
        <li key={number} id={idOf?.(number)} class={state}>
          {text}
        </li>
      ))}
    </ol>
  );
}
