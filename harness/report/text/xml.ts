import { clip, showHidden } from "../../core/text/visible.ts";

const ATTRIBUTE_CHARS = 1_000;

export type Attributes = readonly (readonly [name: string, value: string])[];

/** Builds an XML element. Escapes attribute values; `content` must already be escaped. */
export function element(name: string, attributes: Attributes, content: readonly string[]): string {
  const written = attributes.map(
    ([key, value]) => ` ${key}="${escapedXml(clip(value, ATTRIBUTE_CHARS))}"`,
  );
  const inside = content.join("");
  return inside === ""
    ? `<${name}${written.join("")}/>`
    : `<${name}${written.join("")}>${inside}</${name}>`;
}

/** Escapes text or a double-quoted attribute. Characters that XML forbids become visible symbols. */
export function escapedXml(text: string): string {
  return showHidden(text)
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;")
    .replace(/[\ufffe\uffff]/g, "\ufffd");
}
