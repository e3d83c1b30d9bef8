import { oneLine } from "../../core/text/visible.ts";
import { isJsonObject, type Json, type JsonObject } from "../../core/values/json.ts";
import { figureText, labelText } from "../text/labels.ts";
import { indentedJson, valueText } from "../text/operations.ts";

const JSON_CHARS = 2_000;
const MAX_ENTRIES = 40;
/** String lists up to this length are not collapsed. */
const SHORT_LIST = 5;
/** Values nested more deeply are shown as JSON. */
const MAX_DEPTH = 3;

/** Renders a checker's statistics of any shape. Labels and units are derived from the keys. */
export function Figures({ figures }: { readonly figures: JsonObject }) {
  return <FigureList entries={Object.entries(figures)} depth={0} />;
}

type Entry = readonly [name: string, value: Json];

function FigureList({ entries, depth }: { entries: readonly Entry[]; depth: number }) {
  const cut = entries.length - MAX_ENTRIES;
  return (
    <dl class="figures">
      {entries.slice(0, MAX_ENTRIES).map(([name, value]) => (
        <div key={name} class={isScalar(value) ? undefined : "nested"}>
          <dt>{labelText(name)}</dt>
          <dd>
            <Figure name={name} value={value} depth={depth} />
          </dd>
        </div>
      ))}
      {cut > 0 ? (
        <div>
          <dt>…</dt>
          <dd>{cut} more in verdict.json</dd>
        </div>
      ) : null}
    </dl>
  );
}

function Figure({ name, value, depth }: { name: string; value: Json; depth: number }) {
  if (isScalar(value)) return <>{figureText(name, value)}</>;
  if (isJsonObject(value)) return <Group group={value} depth={depth} />;
  const list = value as readonly Json[];
  if (list.length === 0) return <>none</>;
  if (list.length <= SHORT_LIST && list.every((item) => typeof item === "string"))
    return <>{list.map((item) => oneLine(item, 300)).join(" ")}</>;
  return <Collapsed value={value} size={list.length} />;
}

/** Scalar values share one line to keep cards short. Nested values follow below. */
function Group({ group, depth }: { group: JsonObject; depth: number }) {
  const entries = Object.entries(group);
  if (entries.length === 0) return <>none</>;
  if (depth >= MAX_DEPTH || entries.length > MAX_ENTRIES)
    return <Collapsed value={group} size={entries.length} />;
  const plain = entries.filter(([, value]) => isScalar(value));
  const nested = entries.filter(([, value]) => !isScalar(value));
  return (
    <>
      {plain.map(([name, value]) => `${labelText(name)} ${figureText(name, value)}`).join(" · ")}
      {nested.length > 0 ? <FigureList entries={nested} depth={depth + 1} /> : null}
    </>
  );
}

function Collapsed({ value, size }: { value: Json; size: number }) {
  const isList = Array.isArray(value) && value.every(isScalar);
  return (
    <details>
      <summary>{size === 1 ? "1 entry" : `${size} entries`}</summary>
      <pre>{isList ? valueText(value, JSON_CHARS) : indentedJson(value, JSON_CHARS)}</pre>
    </details>
  );
}

function isScalar(value: Json): boolean {
  return typeof value !== "object" || value === null;
}
