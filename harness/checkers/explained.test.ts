import { expect, test } from "vitest";
import { explained } from "./explained.ts";

test("adds meanings to findings, preferring the checker's own", () => {
  const checker = { anomalies: { burnt: "It is black." } };
  const given = [
    { anomaly: "burnt" },
    { anomaly: "burnt", meaning: "It is quite black." },
    { anomaly: "stale-read" },
    { anomaly: "one-leader-a-term" },
  ];
  const { findings } = explained(checker, { valid: false, findings: given });
  expect(findings.map(({ meaning }) => meaning)).toEqual([
    "It is black.",
    "It is quite black.",
    expect.stringContaining("overwritten before the read was invoked"),
    undefined,
  ]);
});
