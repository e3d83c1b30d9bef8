import { type Exchange, homeClient } from "../../harness/client/exchange.ts";
import type { Invocation } from "../../harness/core/history/op.ts";
import { random } from "../../harness/core/random.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import type { Generator } from "../../harness/generator/generator.ts";
import { clients, emitKnowing } from "../../harness/generator/index.ts";
import { finalRounds } from "../final-reads/rounds.ts";
import type { Workload, WorkloadOptions } from "../workload.ts";
import { textChecker } from "./checker.ts";
import { charactersSchema, type EditValue, textIn } from "./operations.ts";

/** Clients keep a document near this length, so that concurrent edits are often at the same place. */
const USUAL_LENGTH = 6;

export const text: Workload = {
  name: "text",
  aliases: [],
  summary:
    "collaborative editing: replicas end with the same text, and no insertion is lost or misplaced",
  requests: ["read", "insert", "delete"],
  generator: (options) => clients(edits(options)),
  finalGenerator: ({ concurrency, keyCount }) => finalRounds(concurrency, keyCount),
  requiredOperations: (client, { concurrency }, attempt) => {
    const character = -1 - client - attempt * concurrency;
    return [
      { f: "insert", key: 0, value: { character, position: 0 } },
      { f: "delete", key: 0, value: { character } },
      { f: "read", key: 0, value: null },
    ];
  },
  openClient: (session, home, { callTimeoutMs }) =>
    homeClient({ session, home, callTimeoutMs }, exchangeOf),
  checkers: (claimed) => [textChecker(objectModelsIn(claimed))],
};

/** Each client edits the text that it saw last. The longer that text is, the more likely is a deletion. */
function edits({ keyCount, seed }: WorkloadOptions): Generator {
  return emitKnowing(
    new Map<string, readonly number[]>(),
    (count, thread, lastSeen) => {
      const rng = random(seed, "op", count);
      const key = rng.below(keyCount);
      const seen = lastSeen.get(`${thread} ${key}`) ?? [];
      if (rng.chance(1, 5)) return { f: "read", key };
      return rng.below(2 * USUAL_LENGTH) < seen.length
        ? { f: "delete", key, value: { character: rng.pick(seen) } }
        : { f: "insert", key, value: { character: count, position: rng.below(seen.length + 1) } };
    },
    (lastSeen, { key, thread, type, value = null }) =>
      type === "ok" && key !== undefined
        ? new Map(lastSeen).set(`${thread} ${key}`, textIn(value))
        : lastSeen,
  );
}

function exchangeOf({ f, key = null, value }: Invocation): Exchange {
  const isEdit = f === "insert" || f === "delete";
  const edit = isEdit ? (value as EditValue) : {};
  return {
    request: { type: isEdit ? f : "read", key, ...edit },
    changesState: isEdit,
    result({ found, value: document }) {
      const characters = charactersSchema.safeParse(document).data;
      if (!isEdit || characters === undefined) return characters;
      if (f === "insert") return { ...edit, text: characters };
      return typeof found === "boolean" ? { ...edit, found, text: characters } : undefined;
    },
  };
}
