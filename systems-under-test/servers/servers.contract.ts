import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { modelOutcomesOf } from "../../harness/checkers/run/model-outcomes.ts";
import { configurationsOn } from "../../harness/drivers/server-version.ts";
import { traitsOf } from "../../harness/system/node-traits.ts";
import { SYSTEMS } from "../registry.ts";
import { anomaliesIn, argumentsOf, runServerConfiguration } from "./testing/run-configuration.ts";

/** Maximum number of runs to get the expected result, allowing for a very busy machine. */
const MAX_RUNS = 4;
const LONGEST_RUN_MS = 180_000;
/** Faults that always show a server's known anomaly. Redis restarts empty, whereas its failovers depend on timing. */
const AIMED_FAULTS = { redis: ["kill:target=all"] };

/** The servers that have Debian packages, which `doctor --fix` installs. */
const SERVERS = SYSTEMS.filter((system) => traitsOf(system).server?.packages);

/**
 * Runs each third-party server through the CLI in its most informative configuration. Checks that the known anomaly
 * appears, or that the claimed models hold. `node dist/bench/servers.js` runs all configurations.
 */
export function describeServers(driver, names = SERVERS.map(({ name }) => name)) {
  const out = realpathSync(mkdtempSync(join(tmpdir(), "faultline-servers-")));
  afterAll(() => rmSync(out, { recursive: true }));

  const tested = SERVERS.filter(({ name }) => names.includes(name)).map((system) => {
    const chosen = mostInformative(configurationsOn(system, driver));
    const configuration = { ...chosen, faults: AIMED_FAULTS[system.name] ?? chosen.faults };
    return { system, configuration, title: `${system.name} on ${driver}, ${configuration.name}` };
  });

  // Run two at a time, because the tests mostly wait.
  test.concurrent.each(tested)(
    "$title",
    async ({ system, configuration }) => {
      const { breaks, shows } = configuration;
      // A known anomaly appears early or in the next run, so short runs are enough.
      const isShort = shows !== undefined && configuration.timeLimit === undefined;
      const how = ["--on", driver, "--out", out, ...(isShort ? ["--time-limit", "20"] : [])];
      const unseen = new Set(shows === undefined ? [...breaks, "a valid run"] : [shows]);
      const reasons = [];
      while (unseen.size > 0 && reasons.length < MAX_RUNS) {
        const seed = ["--seed", String(reasons.length + 1)];
        const verdict = await runServerConfiguration([
          ...argumentsOf(system, configuration),
          ...how,
          ...seed,
        ]);
        reasons.push(verdict.reason);
        if (shows === undefined) expect(verdict.valid, verdict.reason).not.toBe(false);
        if (verdict.valid === true) unseen.delete("a valid run");
        for (const anomaly of anomaliesIn(verdict)) unseen.delete(anomaly);
        const { models } = modelOutcomesOf(verdict.checkers);
        for (const model of breaks) if (models[model] === false) unseen.delete(model);
      }
      expect([...unseen], reasons.join("\n")).toEqual([]);
    },
    MAX_RUNS * LONGEST_RUN_MS,
  );
}

function mostInformative(configurations) {
  return (
    configurations.find(({ shows }) => shows !== undefined) ??
    configurations.find(({ breaks }) => breaks.length > 0) ??
    configurations[0]
  );
}
