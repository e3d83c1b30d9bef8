import { UsageError } from "../../../core/errors.ts";
import { shellWord } from "../../../core/text/shell-word.ts";
import { meant } from "../../../core/unknown-name.ts";

/** Faultline's fields, each with its other spellings in the form that {@link plainName} produces. */
const SPELLINGS = {
  process: "processid proc pid client clientid thread threadid worker workerid session sessionid",
  type: "event eventtype kind phase",
  status: "outcome ok success succeeded",
  f: "op operation opname optype operationtype func function fn method action cmd command",
  key: "k",
  value: "val v",
  input: "arg args argument request",
  output: "result response ret retval returnvalue returned",
  expected: "expect old oldvalue expectedvalue",
  new: "newvalue",
  previous: "previousvalue prevvalue",
  found: "exists existed",
  unknown: "",
  time: "timestamp ts t datetime",
  start:
    "starttime started startedat startts begin begintime call calltime invoke invoketime invoked invokedat",
  end: "endtime ended endedat endts finish finishtime finished finishedat return returntime returnedat complete completetime completed completedat",
  duration: "latency elapsed took",
  error: "err",
  node: "",
  observed: "",
  final: "",
  seekToBeginning: "seektobeginning",
  rebalanceLog: "rebalancelog",
  index: "",
} as const;

export type Field = keyof typeof SPELLINGS;

const FIELDS = Object.keys(SPELLINGS) as readonly Field[];

const BY_SPELLING: ReadonlyMap<string, Field> = new Map(
  FIELDS.flatMap((field) =>
    [field, ...(SPELLINGS[field].match(/\w+/g) ?? [])].map((name) => [name, field] as const),
  ),
);

const TIME_FIELDS: readonly Field[] = ["time", "start", "end", "duration"];

/** Units at the end of a name such as `start_ms`, with the power of ten that converts each to nanoseconds. */
const UNITS = [
  [/(?:ns|nanos|nanoseconds)$/, 0],
  [/(?:us|µs|micros|microseconds)$/, 3],
  [/(?:ms|millis|milliseconds)$/, 6],
  [/(?:seconds|secs|sec|s)$/, 9],
] as const;

/** `Client_ID`, `:client-id` and `client id` are all `clientid`. */
export function plainName(name: string): string {
  return name.toLowerCase().replace(/[\s:_?()[\]-]/g, "");
}

/** The field that a name usually means. */
export function fieldNamed(name: string): Field | undefined {
  const plain = plainName(name);
  return BY_SPELLING.get(plain) ?? timeWithUnit(plain)?.field;
}

/** The power of ten that converts a time field to nanoseconds, if its name states a unit. */
export function unitOf(name: string): number | undefined {
  const plain = plainName(name);
  if (BY_SPELLING.has(plain)) return undefined;
  // In another name, the unit must be a word of its own: `rtt_ms` or `rttMs`, but not `items`.
  const word = /(?:[\s_([-]|(?<=[a-z])(?=[A-Z]))([A-Za-zµ][a-z]*)[)\]]?$/
    .exec(name)?.[1]
    ?.toLowerCase();
  return timeWithUnit(plain)?.power ?? UNITS.find(([unit]) => word?.replace(unit, "") === "")?.[1];
}

function timeWithUnit(plain: string): { field: Field; power: number } | undefined {
  for (const [unit, power] of UNITS) {
    const field = unit.test(plain) ? BY_SPELLING.get(plain.replace(unit, "")) : undefined;
    if (field !== undefined && TIME_FIELDS.includes(field)) return { field, power };
  }
  return undefined;
}

/** One name that the user mapped with `--field`. */
export interface Mapping {
  readonly field: Field | "ignore";
  readonly name: string;
}

/** @throws UsageError for a field that Faultline does not have, and for a name that is mapped twice. */
export function mappingsOf(fields: Readonly<Record<string, string>> = {}): readonly Mapping[] {
  const mappings = Object.entries(fields).flatMap(([target, names]) => {
    const field = target === "ignore" ? target : fieldNamed(target);
    if (field === undefined) throw notAField(target, names);
    const isList = field === "ignore" || field === "key";
    return (isList ? names.split(",") : [names]).map((name): Mapping => ({ field, name }));
  });
  for (const { field, name } of mappings) {
    const other = mappings.find((it) => it.field !== field && it.name === name);
    if (other !== undefined)
      throw new UsageError(
        `--field ${field}=${name} conflicts with --field ${other.field}=${name}`,
        {
          hint: "Map each field of the file once.",
        },
      );
  }
  return mappings;
}

function notAField(target: string, name: string): UsageError {
  const isReversed = name === "ignore" || fieldNamed(name) !== undefined;
  const near = meant(target, FIELDS);
  const fix = isReversed ? `${name}=${target}` : near === null ? null : `${near}=${name}`;
  return new UsageError(`--field ${target}=${name}: Faultline has no field "${target}"`, {
    hint: `${fix === null ? "" : `Did you mean --field ${shellWord(fix)}? `}Put Faultline's name first: ${FIELDS.join(", ")}, or ignore.`,
  });
}
