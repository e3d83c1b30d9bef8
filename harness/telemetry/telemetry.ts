import type { Attributes } from "@opentelemetry/api";
import type { History } from "../core/history/history.ts";
import { harnessNotes } from "../core/history/notes.ts";
import type { Op } from "../core/history/op.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";
import { RunMetrics } from "./run-metrics.ts";
import { RunSpans } from "./run-spans.ts";

/** Sends the traces and metrics of a run to an OpenTelemetry collector. */
export interface Telemetry {
  /** The ID of the trace that contains all operations and faults of the run. */
  readonly traceId: string;
  readonly onOp: (op: Op) => void;
  /** Returns the `traceparent` header that links a client's requests to its current operation. */
  readonly traceparentOf: (process: Op["process"]) => string | undefined;
  /** Flushes the remaining data. @returns The export error, or null if everything was delivered. */
  end(verdict: VerdictDocument, history: History): Promise<string | null>;
}

const QUEUE_LENGTH = 200_000;
const EVERY_MS = 1_000;

/** Exports to the endpoint in the OTEL_EXPORTER_OTLP_* variables. Default: port 4318 on this machine. */
export async function startTelemetry(plan: Plan): Promise<Telemetry> {
  const [
    { detectResources, envDetector, resourceFromAttributes },
    traces,
    metrics,
    { OTLPTraceExporter },
    { OTLPMetricExporter },
  ] = await Promise.all([
    import("@opentelemetry/resources"),
    import("@opentelemetry/sdk-trace"),
    import("@opentelemetry/sdk-metrics"),
    import("@opentelemetry/exporter-trace-otlp-http"),
    import("@opentelemetry/exporter-metrics-otlp-http"),
  ]);
  // The detector reads OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES, which override the default name.
  const resource = resourceFromAttributes({ "service.name": "faultline" }).merge(
    detectResources({ detectors: [envDetector] }),
  );
  let problem: string | null = null;
  const exporter = new OTLPTraceExporter();
  const watched: ConstructorParameters<typeof traces.BatchSpanProcessor>[0]["exporter"] = {
    export: (spans, done) =>
      exporter.export(spans, (result) => {
        if (result.error) problem = result.error.message || "the collector cannot be reached";
        done(result);
      }),
    shutdown: () => exporter.shutdown(),
  };
  const queue = { maxQueueSize: QUEUE_LENGTH, scheduledDelayMillis: EVERY_MS };
  const processor = new traces.BatchSpanProcessor({ exporter: watched, ...queue });
  const tracing = new traces.TracerProvider({ resource, spanProcessors: [processor] });
  const reader = new metrics.PeriodicExportingMetricReader({ exporter: new OTLPMetricExporter() });
  const metering = new metrics.MeterProvider({ resource, readers: [reader] });
  const spans = new RunSpans(tracing.getTracer("faultline"), attributesOf(plan));
  const counts = new RunMetrics(metering.getMeter("faultline"));
  return {
    traceId: spans.traceId,
    onOp(op) {
      spans.onOp(op);
      counts.onOp(op);
    },
    traceparentOf: (process) => spans.traceparentOf(process),
    async end(verdict, history) {
      spans.end(verdict);
      const last = harnessNotes(history).findLast((it) => it.note === "finished");
      if (last?.messages) counts.countMessages(last.messages);
      // An unreachable collector is reported once, through `problem`.
      await Promise.allSettled([tracing.shutdown(), metering.shutdown()]);
      return problem;
    },
  };
}

function attributesOf({ driver, seed, system, workload }: Plan): Attributes {
  return {
    "faultline.system": system,
    "faultline.workload": workload,
    "faultline.driver": driver,
    "faultline.seed": seed,
  };
}
