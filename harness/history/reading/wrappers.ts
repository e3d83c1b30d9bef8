// A wrapper is a result that holds a value together with a tag or a version, as in {"type": "value", "value": 7}.

import { wordOf } from "../../core/values/exact.ts";
import type { Json } from "../../core/values/json.ts";
import { fieldNamed, plainName } from "./records/field-names.ts";
import { errorMeaning, typeNamed } from "./records/outcomes.ts";

type Part = readonly [path: string, value: Json];

/** Everything inside a value, with paths such as `kvs.0.value`. Names with `#` belong to `core/values/exact.ts`. */
export function partsOf(value: Json, depth = 3): readonly Part[] {
  if (typeof value !== "object" || value === null || depth === 0) return [];
  return Object.entries(value)
    .filter(([name]) => !name.startsWith("#"))
    .flatMap(([name, part]): readonly Part[] => [
      [wordOf(name), part],
      ...partsOf(part, depth - 1).map(([path, it]): Part => [`${wordOf(name)}.${path}`, it]),
    ]);
}

/** In order of precedence: a missing key is often reported as an error. */
const TAGS = ["missing", "error", "unset", "unclear"] as const;
const MISSING = /^(?:nil|null|none|miss|missing|absent|empty|404)$/;

/**
 * What a wrapper says apart from its value. Undefined if it reports a success, or nothing.
 * @param valuePath where the value is. Default: it has none.
 */
export function tagOf(
  wrapper: Json,
  valuePath?: string,
): "missing" | "error" | "unclear" | undefined {
  const parts: readonly Part[] = typeof wrapper === "string" ? [["", wrapper]] : partsOf(wrapper);
  const tags = parts.filter(([path]) => !`${path}.`.startsWith(`${valuePath}.`)).map(tagOfPart);
  const tag = TAGS.find((it) => tags.includes(it));
  return tag === "unset" ? "missing" : tag;
}

function tagOfPart([path, value]: Part): (typeof TAGS)[number] | undefined {
  const name = path.replace(/.*\./, "");
  const field = name === "code" ? "status" : fieldNamed(name);
  // A Go struct has `found: false` next to an error too.
  if (field === "found") return value === false ? "unset" : undefined;
  if (field === "key") return undefined;
  if (errorMeaning(value) === "no-key") return "missing";
  if (field === "error") return errorMeaning(value) === "none" ? undefined : "error";
  if (typeof value !== "string" && (field !== "status" || value === null)) return undefined;
  const word = plainName(String(value));
  if (MISSING.test(word)) return "missing";
  const type = typeNamed(word);
  if (type === "fail" || type === "info" || /^err/.test(word)) return "error";
  if (field === "status" && /^(?:false|[45]\d\d)$/.test(word)) return "error";
  return typeof value === "string" && type === undefined ? "unclear" : undefined;
}
