import { expect, test } from "vitest";
import { redactedPlan } from "./redact-run.ts";
import { Redactor } from "./secrets.ts";

test("a command that loses a quote to redaction is replaced", () => {
  const reproduce = "npx faultline run db --set 'a=x y' --fail-on-log '$(echo hi)'";
  const plan = { driver: "sim", settings: {}, binary: null, reproduce };
  const without = (value) =>
    redactedPlan(plan, undefined, new Redactor([{ name: "s", value }])).reproduce;
  expect(without("x y'")).toBe("npx faultline replay .");
  expect(without("a=x y")).toContain("--set '[redacted]'");
});
