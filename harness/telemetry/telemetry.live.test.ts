import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { defineSystem } from "../api/define-system.ts";
import { run } from "../api/run.ts";
import { verdictMessage } from "../cli/testing/retry-on-unknown.ts";
import { outcomeOf } from "../core/history/history.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-telemetry-"));
const received = { "/v1/traces": [], "/v1/metrics": [] };
const collector = createServer(async (request, response) => {
  const text = Buffer.concat(await request.toArray()).toString();
  received[request.url].push(JSON.parse(text));
  response.writeHead(200, { "content-type": "application/json" }).end("{}");
});
const SERVICE = `
  let last = 0;
  require("node:http").createServer(({ headers }, response) => {
    response.end(JSON.stringify({ id: process.pid + "-" + ++last, traceparent: headers.traceparent }));
  }).listen(process.env.PORT);`;
/** The trace context that the service received with its requests. */
const reported = new Map();
const ids = defineSystem({
  name: "ids",
  command: [process.execPath, "--eval", SERVICE],
  // A busy machine can delay every response for seconds.
  callTimeout: 20,
  client: class {
    constructor(node) {
      this.node = node;
    }
    async generate() {
      const { id, traceparent } = await (await fetch(this.node.url)).json();
      reported.set(JSON.stringify(id), traceparent);
      return id;
    }
  },
});
const options = {
  system: ids,
  workload: "unique-ids",
  nodeCount: 2,
  seed: 1,
  out,
  telemetry: true,
};

beforeAll(async () => {
  await new Promise((resolve) => collector.listen(0, "127.0.0.1", resolve));
  process.env.OTEL_SERVICE_NAME = "checkout-tests";
  process.env.OTEL_RESOURCE_ATTRIBUTES = "team=payments";
  process.env.OTEL_EXPORTER_OTLP_ENDPOINT = `http://127.0.0.1:${collector.address().port}`;
});
afterAll(() => {
  delete process.env.OTEL_EXPORTER_OTLP_ENDPOINT;
  delete process.env.OTEL_SERVICE_NAME;
  delete process.env.OTEL_RESOURCE_ATTRIBUTES;
  collector.close();
  rmSync(out, { recursive: true });
});

const valuesOf = ({ attributes }) =>
  Object.fromEntries(attributes.map(({ key, value }) => [key, Object.values(value)[0]]));

test("a collector receives one span per operation, with its outcome and the active faults", async () => {
  const logged = [];
  const log = (message) => logged.push(message);
  // Discard the spans of an earlier attempt, if the test is retried.
  received["/v1/traces"] = [];
  const paused = { ...options, nemesis: ["pause"], timeLimit: 5, log };
  const { history, valid, verdict } = await run(paused);
  expect(valid, verdictMessage(verdict)).toBe(true);
  const spans = received["/v1/traces"].flatMap(({ resourceSpans }) =>
    resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap((it) => it.spans)),
  );
  const operations = spans.filter(({ name }) => name === "generate");
  expect(operations).toHaveLength(history.operations.length);
  const [traceId] = new Set(spans.map((span) => span.traceId));
  expect(spans.every((span) => span.traceId === traceId)).toBe(true);
  expect(logged).toContain(`Trace ${traceId}`);

  const responded = operations.filter((span) => valuesOf(span)["faultline.outcome"] === "ok");
  const succeeded = history.operations.filter((operation) => outcomeOf(operation) === "ok");
  expect(responded).toHaveLength(succeeded.length);
  expect(responded.length).toBeGreaterThan(0);
  for (const span of responded) {
    const carried = reported.get(valuesOf(span)["faultline.result"]);
    expect(carried).toBe(`00-${traceId}-${span.spanId}-01`);
  }
  const inPlace = operations.filter((span) =>
    JSON.stringify(valuesOf(span)["faultline.faults"]).includes("pause"),
  );
  expect(inPlace.length).toBeGreaterThan(0);
  expect(inPlace.length).toBeLessThan(operations.length);
  const pauses = spans.filter(({ name }) => name === "pause");
  expect(pauses.length).toBeGreaterThan(0);

  const { resource, scopeMetrics } = received["/v1/metrics"].at(-1).resourceMetrics[0];
  const metrics = Object.fromEntries(scopeMetrics[0].metrics.map((it) => [it.name, it]));
  expect(Object.keys(metrics)).toContain("faultline.faults");
  const [{ explicitBounds }] = metrics["faultline.operation.duration"].histogram.dataPoints;
  expect(explicitBounds).toEqual(expect.arrayContaining([0.001, 0.01, 0.1, 1]));
  expect(valuesOf(resource)).toMatchObject({ "service.name": "checkout-tests", team: "payments" });
});

test("an unresponsive collector is reported and does not prevent a verdict", async () => {
  const gone = process.env.OTEL_EXPORTER_OTLP_ENDPOINT;
  await new Promise((resolve) => {
    collector.close(resolve);
    collector.closeAllConnections();
  });
  const logged = [];
  const log = (message) => logged.push(message);
  const { valid } = await run({ ...options, nemesis: "none", timeLimit: 1, log });
  expect(valid).toBe(true);
  expect(gone).toEqual(expect.any(String));
  expect(logged.at(-1)).toMatch(/^Could not send telemetry: /);
});

test("rejects telemetry for simulated runs, which have no wall-clock times", async () => {
  const requested = run({ system: "raft-kv", on: "sim", telemetry: true, out });
  await expect(requested).rejects.toThrow("does not work with --on sim");
});
