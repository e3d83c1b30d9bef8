import { expect, test } from "vitest";
import { sessions } from "../sessions/sessions.ts";
import { verdictOn } from "../testing/fake-nodes.ts";
import { register } from "./register.ts";

/** Three fake `lin-kv` nodes that share their registers. `bug` affects every tenth request. */
function nodes(bug = "none") {
  let count = 0;
  const values = new Map();
  const replaced = new Map();
  return (_node, { from, key, to, type, value }) => {
    const has = (wrong) => bug === wrong && count % 10 === 3;
    count++;
    const current = values.get(key);
    if (type === "read") {
      const shown = has("reads late") ? replaced.get(key) : has("invents") ? -7 : current;
      return shown === undefined ? { type: "error", code: 20 } : { type: "read_ok", value: shown };
    }
    if (type === "cas" && current !== from) return { type: "error", code: 22 };
    replaced.set(key, current);
    if (!has("loses")) values.set(key, type === "cas" ? to : value);
    return has("refuses and keeps") ? { type: "error", code: 11 } : { type: `${type}_ok` };
  };
}

const WORKLOADS = { "lin-kv": register, sessions };

test.each(Object.entries(WORKLOADS))(
  "tutorial: %s has nothing against registers",
  async (_, it) => {
    expect(await verdictOn(it, nodes())).toEqual({ valid: true, anomalies: [] });
  },
);

test.each(
  Object.keys(WORKLOADS).flatMap((name) =>
    ["reads late", "invents", "loses", "refuses and keeps"].map((bug) => [name, bug]),
  ),
)("%s finds out a store that %s", async (name, bug) => {
  const { anomalies, valid } = await verdictOn(WORKLOADS[name], nodes(bug));
  expect({ valid, anomalies }).toEqual({ valid: false, anomalies: ["nonlinearizable"] });
});
