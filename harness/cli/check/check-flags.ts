import { z } from "zod";
import type { HistoryOptions } from "../../checkers/check-history.ts";
import { UsageError } from "../../core/errors.ts";
import type { Json } from "../../core/values/json.ts";
import { FORMAT_NAMES, jsonIn, KEY_PLACES } from "../../history/histories.ts";
import {
  ANY_NUMBER,
  BOOLEAN,
  commaSeparated,
  type Kind,
  oneOf,
  seconds,
  text,
} from "../../options/kinds.ts";
import { inGroup, option, toggle, type ValuesOf } from "../../options/option.ts";
import { JSON_FLAG } from "../../options/run-options.ts";
import { claimsOfRun } from "../../run/claims.ts";

/** A repeatable flag of the form `NAME=VALUE`. Only the name `listed` may occur twice: its values are joined with commas. */
function mapping(example: string, listed?: string): Kind<never, Record<string, string>> {
  const schema = z.array(z.unknown()).transform((given, context) => {
    const found = new Map<string, string>();
    for (const text of given) {
      const [, name, value] = /^([^=]+)=(.+)$/.exec(String(text)) ?? [];
      const earlier = found.get(name ?? "") ?? value;
      if (name === undefined || value === undefined)
        context.addIssue(`expected two names joined by =, such as ${example}`);
      else if (earlier === value) found.set(name, value);
      else if (name === listed) found.set(name, `${earlier},${value}`);
      else context.addIssue(`${name} is mapped to both ${earlier} and ${value}`);
    }
    return Object.fromEntries(found);
  });
  return { expected: example, schema, type: "string", isRepeatable: true };
}

const name = text("a name");
const models = commaSeparated("sequential,causal");

export const CHECK_FLAGS = {
  history: option(
    text("a path", /^/),
    "a run folder (results/latest), a Jepsen store folder, a file, or - for stdin",
    { isPositional: true, isRequired: true },
  ),
  ...inGroup("Checking", {
    checker: option(name, "the checker to use", {
      defaultText: "chosen from the data; for a run, all its checkers",
    }),
    model: option(name, "the data type for the linearizable checker", {
      defaultText: "chosen from the data",
    }),
    claims: option(models, "consistency models that must hold, for ladder, set-full and counter", {
      defaultText: "the run's claims",
    }),
    initial: option(text("JSON"), "the initial value or the initial balances, as JSON", {
      defaultText: "null",
    }),
    nilReads: option(
      oneOf(["unknown", "value"]),
      "how to treat a read of null from a register that never holds null: unknown (skip it) or value (check it)",
      { defaultText: "unknown" },
    ),
    allowDuplicates: option(BOOLEAN, "set-full: allow duplicates in a read, as Maelstrom does"),
    checkerTimeout: option(seconds(), "time limit for the checker, in seconds", {
      defaultText: "the run's limit, or 60",
    }),
  }),
  ...inGroup("Input", {
    format: option(oneOf(FORMAT_NAMES), FORMAT_NAMES.join(", "), { defaultText: "detected" }),
    keyIn: option(oneOf(KEY_PLACES), "where the keys are: field, or value for [key value] pairs", {
      defaultText: "detected",
    }),
    field: option(
      mapping("key=register", "ignore"),
      "NAME=FIELD: read NAME from a field of the file, as in key=register; ignore=FIELD ignores a field; unwrap=PART takes a part of each read's result",
    ),
    op: option(
      mapping("increment=add"),
      "OLD=NEW: rename an operation of the file, as in increment=add; OLD=ignore skips an operation",
    ),
  }),
  ...inGroup("Transactions", {
    consistencyModels: option(
      models,
      "transaction models that must hold; without transactions, the same as --claims",
      {
        defaultText: "strict-serializable",
      },
    ),
    allowUndecided: toggle(
      "call transactions valid if no anomaly was found, as Elle does, even if a model is undecided at the checker timeout",
    ),
    // These three flags have Elle's names.
    wfrKeys: toggle("rw-register: assume that writes follow reads within a transaction"),
    sequentialKeys: toggle("rw-register: assume that each key is sequentially consistent"),
    linearizableKeys: toggle("rw-register: assume that each key is linearizable"),
    allowNegativeBalances: option(BOOLEAN, "bank: allow overdrawn accounts"),
    totalAmount: option(ANY_NUMBER, "bank: the sum of all balances"),
  }),
  ...JSON_FLAG,
};
export type CheckFlags = ValuesOf<typeof CHECK_FLAGS>;

/** The flags as the options of the API's `check`. */
export function optionsIn(flags: CheckFlags): HistoryOptions {
  const { checker, claims, consistencyModels, field, initial, op, ...same } = flags;
  return {
    ...same,
    checkers: checker === undefined ? undefined : [checker],
    claims: claims?.split(","),
    consistencyModels: consistencyModels?.split(","),
    fields: field,
    ops: op,
    claimsOfRun: (file) =>
      claimsOfRun(
        file,
        async () => (await import("../../../systems-under-test/registry.ts")).SYSTEMS,
      ),
    initial: initial === undefined ? undefined : parseInitial(initial),
  };
}

function parseInitial(text: string): Json {
  const value = jsonIn(text);
  if (!(value instanceof SyntaxError)) return value;
  throw new UsageError(`--initial ${text}: ${value.message}`, {
    cause: value,
    hint: 'Give a JSON value, such as 0, null or "\\"text\\"".',
  });
}
