import { UsageError } from "../../../core/errors.ts";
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

/** Jepsen gives its own keywords a fixed meaning, so a synonym next to one of them is extra data of the test. */
const JEPSEN_NAMES = [":process", ":type", ":f", ":value", ":time", ":error"];

const CONDITIONAL: readonly Field[] = ["expected", "new", "start", "end", "duration", "status"];

/** Works out the layouts of a file's records, and tracks which mappings were used. */
export class Layouts {
  readonly #file: string;
  readonly #mappings: readonly Mapping[];
  readonly #used = new Set<Mapping>();
  readonly #known = new Map<string, Layout>();
  readonly #seen = new Set<string>();
  #last: { readonly names: readonly string[]; readonly layout: Layout } | null = null;

  constructor(file: string, mappings: readonly Mapping[]) {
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
    }
    this.#settleByValue(claims, record);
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
      const name = rivals.find((it) => JEPSEN_NAMES.includes(it)) ?? first;
      for (const other of rivals.filter((it) => it !== name)) {
        const isExtra = JEPSEN_NAMES.includes(name) && plainName(other) !== field;
        if (!isExtra) throw this.#twice(field, name, other, line);
        unrecognized.push(other);
      }
      names[field] = name;
    }
    const byField = new Map(Object.entries(names));
    const hasOutcome = byField.has("type") || byField.has("status");
    const mayHoldStatus = byField.has("value") && !hasOutcome && !this.#isMapped("output");
    const isPlain = !CONDITIONAL.some((field) => byField.has(field));
    return { names, byField, isPlain, mayHoldStatus, keyParts: moreKey, secondValue, unrecognized };
  }

  /** A field that the user mapped is not also taken from its usual names, except for the value. */
  #usualField(name: string): Field | undefined {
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
        hint: `Ignore one of them with --field ignore=${b}, or give it another meaning with --field NAME=${b}.`,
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
  output: ["status", "error", "found", "unknown"],
};
