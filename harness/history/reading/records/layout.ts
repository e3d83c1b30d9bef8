import { UsageError } from "../../../core/errors.ts";
import { isOpType } from "../../../core/history/op.ts";
import { shellWord } from "../../../core/text/shell-word.ts";
import { wordOf } from "../../../core/values/exact.ts";
import type { Json, JsonObject } from "../../../core/values/json.ts";
import { type Field, fieldNamed, type Mapping, plainName } from "./field-names.ts";
import { typeNamed } from "./outcomes.ts";

/** What the names of a record mean. Records with the same names share one layout. */
export interface Layout {
  /** The record's name for each field that it has. */
  readonly names: { readonly [field in Field]?: string };
  /** The same as `names`, and faster when the field is a variable. */
  readonly byField: ReadonlyMap<string, string>;
  /** Whether it has Jepsen's or Faultline's own names. No other field is then a reason to refuse the file. */
  readonly hasOwnNames: boolean;
  /** The fields that the record can do without, if their values turn out not to fit. */
  readonly optional: readonly Field[];
  /** Whether a status of 1 means success. In a field named `status` it may be an exit code. */
  readonly hasFlagAsStatus: boolean;
  /** Whether it has only fields that every kind of record uses. */
  readonly isPlain: boolean;
  /** Whether `"result": "ok"` is a status: the record has a value field, and no other field for its outcome. */
  readonly mayHoldStatus: boolean;
  /** More parts of the key, from `--field key=table,id`. */
  readonly keyParts: readonly string[];
  /** The usual value field next to a mapped one. It counts where the mapped one is empty, as on writes after `value=got`. */
  readonly secondValue: string | undefined;
  readonly unrecognized: readonly string[];
}

/** With Jepsen's names, a record needs none of these, and a field with such a name may be extra data of the test. */
const OPTIONAL: readonly Field[] = [
  ...(["status", "input", "output", "expected", "new", "previous", "found", "unknown"] as const),
  ...(["time", "start", "end", "duration", "error"] as const),
];

const CONDITIONAL: readonly Field[] = [
  "expected",
  "new",
  "previous",
  "start",
  "end",
  "duration",
  "status",
];

/** Works out the layouts of a file's records, and tracks which mappings were used. */
export class Layouts {
  readonly #file: string;
  readonly #mappings: readonly Mapping[];
  readonly #extra: readonly string[];
  readonly #used = new Set<Mapping>();
  readonly #known = new Map<string, Layout>();
  readonly #seen = new Set<string>();
  #last: { readonly names: readonly string[]; readonly layout: Layout } | null = null;

  constructor(file: string, mappings: readonly Mapping[], extra: readonly string[]) {
    this.#extra = extra;
    this.#file = file;
    this.#mappings = mappings;
  }

  /** @throws UsageError where two names mean the same field. */
  of(record: JsonObject, line: number): Layout {
    const names = Object.keys(record);
    const last = this.#last;
    if (names.length === last?.names.length && names.every((name, at) => name === last.names[at]))
      return last.layout;
    const shape = names.join("\n");
    let layout = this.#known.get(shape);
    if (layout === undefined) {
      layout = this.#layoutOf(names, record, line);
      this.#known.set(shape, layout);
    }
    this.#last = { names, layout };
    return layout;
  }

  /** Whether a name is the name of this field. */
  means(name: string, field: Field): boolean {
    return (this.#mappingOf(name)?.field ?? fieldNamed(name)) === field;
  }

  /** Whether the user ignores this name. The mapping then counts as used. */
  ignores(name: string): boolean {
    const mapping = this.#mappingOf(name);
    if (mapping?.field === "ignore") this.#used.add(mapping);
    return mapping?.field === "ignore";
  }

  /** @throws UsageError for a mapping that matched no record. */
  refuseUnused(only?: Field): void {
    const unused = this.#mappings.find(
      (it) => !this.#used.has(it) && it.field === (only ?? it.field),
    );
    if (unused === undefined) return;
    const { field, name } = unused;
    throw new UsageError(
      `--field ${field}=${name}: no record in ${this.#file} has a field "${name}"`,
      {
        hint: `Correct the name or remove the option. The file has: ${[...this.#seen].join(", ")}.`,
      },
    );
  }

  #mappingOf(name: string): Mapping | undefined {
    const plain = plainName(name);
    return (
      this.#mappings.find((it) => wordOf(it.name) === wordOf(name)) ??
      this.#mappings.find(
        (it) =>
          !this.#seen.has(it.name) &&
          (plain === plainName(it.name) || plain.endsWith(`.${plainName(it.name)}`)),
      )
    );
  }

  #layoutOf(all: readonly string[], record: JsonObject, line: number): Layout {
    for (const name of all) this.#seen.add(wordOf(name));
    const claims = new Map<Field, string[]>();
    const unrecognized: string[] = [];
    const keyParts: (readonly [number, string])[] = [];
    for (const name of all) {
      const mapping = this.#mappingOf(name);
      if (mapping !== undefined) this.#used.add(mapping);
      const field = mapping?.field ?? this.#usualField(name);
      if (field === "ignore" || name === "schema") continue;
      if (field === undefined) unrecognized.push(name);
      else if (mapping?.field === "key") keyParts.push([this.#mappings.indexOf(mapping), name]);
      else claims.set(field, [...(claims.get(field) ?? []), name]);
      // After `--field previous=output`, reads still have their results in that field.
      const usual = mapping?.field === "previous" ? this.#usualField(name) : undefined;
      if (usual === "output" || usual === "value")
        claims.set(usual, [...(claims.get(usual) ?? []), name]);
    }
    this.#settleByValue(claims, record);
    const ownName = (field: Field) => claims.get(field)?.find((it) => wordOf(it) === field);
    const hasOwnType = isOpType(wordOf(record[ownName("type") ?? ""] ?? null));
    const hasOwnNames = hasOwnType
      ? (ownName("f") ?? ownName("value")) !== undefined
      : (["process", "f", "value", "start", "end"] as const).every(ownName);
    // A latency is often logged with the time of the completion, so it gives the end only next to a start.
    const isLatency = (name: string) =>
      !/^duration/.test(plainName(name)) && !this.#mappingOf(name);
    const durations = claims.get("duration") ?? [];
    if (!claims.has("start")) {
      unrecognized.push(...durations.filter(isLatency));
      claims.set(
        "duration",
        durations.filter((it) => !isLatency(it)),
      );
    }
    const values = claims.get("value") ?? [];
    const mapped = values.find((it) => this.#mappingOf(it) !== undefined);
    const secondValue = mapped && values.find((it) => it !== mapped);
    if (secondValue)
      claims.set(
        "value",
        values.filter((it) => it !== secondValue),
      );
    if (values.includes(":value") && claims.get("type")?.includes(":type"))
      for (const field of ["input", "output"] as const)
        if (!this.#isMapped(field)) unrecognized.push(...(claims.get(field)?.splice(0) ?? []));
    const [key, ...moreKey] = keyParts.sort(([a], [b]) => a - b).map(([, name]) => name);
    const names: { [field in Field]?: string } = key === undefined ? {} : { key };
    for (const [field, [first, ...others]] of claims) {
      if (first === undefined) continue;
      const rivals = [first, ...others];
      const own = ownName(field) ?? rivals.find((it) => plainName(it) === field);
      const mayDrop = field === "duration" || (hasOwnNames && OPTIONAL.includes(field));
      const isClear = mayDrop || (own !== undefined && field !== "status");
      if (others[0] !== undefined && !isClear) throw this.#twice(field, first, others[0], line);
      names[field] = own ?? first;
      unrecognized.push(...rivals.filter((it) => it !== names[field]));
    }
    const byField = new Map(Object.entries(names));
    const hasOutcome = byField.has("type") || byField.has("status");
    const mayHoldStatus = byField.has("value") && !hasOutcome && !this.#isMapped("output");
    const isPlain = !CONDITIONAL.some((field) => byField.has(field));
    const optional = OPTIONAL.filter((field) => {
      const name = names[field];
      if (name === undefined || this.#isMapped(field) || (field === "time" && ownName(field)))
        return false;
      return (hasOwnNames && hasOwnType) || (field === "duration" && isLatency(name));
    });
    const hasFlagAsStatus =
      this.#isMapped("status") ||
      /^(?:ok|succe)/.test(plainName(names.status?.split(".").at(-1) ?? ""));
    const kind = { hasOwnNames, hasFlagAsStatus, isPlain, mayHoldStatus };
    return { names, byField, ...kind, optional, keyParts: moreKey, secondValue, unrecognized };
  }

  /** A field that the user mapped is not also taken from its usual names, except for the value. */
  #usualField(name: string): Field | undefined {
    if (this.#extra.includes(wordOf(name))) return undefined;
    const field = nestedField(name) ?? fieldNamed(name);
    return field !== "value" && this.#isMapped(field) ? undefined : field;
  }

  #isMapped(field: Field | undefined): boolean {
    return this.#mappings.some((it) => it.field === field);
  }

  /** `"type": "read"` names the operation, and `"op": "invoke"` names the type. */
  #settleByValue(claims: Map<Field, string[]>, record: JsonObject): void {
    const move = (from: Field, to: Field, when: (value: Json) => boolean) => {
      const names = claims.get(from) ?? [];
      const name = names.find((it) => when(record[it] ?? null) && !this.#mappingOf(it));
      if (name === undefined || claims.has(to)) return;
      claims.set(to, [name]);
      claims.set(
        from,
        names.filter((it) => it !== name),
      );
    };
    const isType = (value: Json) => typeof value === "string" && typeNamed(value) !== undefined;
    const count = (field: Field) => claims.get(field)?.length ?? 0;
    if (count("f") > 1) move("f", "type", isType);
    if (count("type") > 1 || claims.has("status") || claims.has("start"))
      move("type", "f", (value) => value !== null && !isType(value));
  }

  #twice(field: Field, one: string, other: string, line: number): UsageError {
    const [a, b] = [wordOf(one), wordOf(other)];
    return new UsageError(
      `${this.#file}:${line}: the fields "${a}" and "${b}" both mean ${field}`,
      {
        hint: `Ignore one of them with --field ignore=${shellWord(b)}, or give it another meaning with --field NAME=${shellWord(b)}.`,
      },
    );
  }
}

/** `Input.Value` is the input, `Output.Value` is the output, and `Input.Key` is the key. */
function nestedField(name: string): Field | undefined {
  const [outer = "", inner] = name.split(".", 2);
  const side = fieldNamed(outer);
  if (inner === undefined || (side !== "input" && side !== "output")) return undefined;
  const field = fieldNamed(inner);
  if (field === "value" || field === side) return side;
  if (side === "input" && field === "type") return "f";
  return NESTED[side].find((it) => it === field);
}

const NESTED: Readonly<Record<"input" | "output", readonly Field[]>> = {
  input: ["f", "key", "expected", "new"],
  output: ["status", "error", "previous", "found", "unknown"],
};
