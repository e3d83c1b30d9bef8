import { UsageError } from "../core/errors.ts";
import { assertPackages } from "../core/optional-packages.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { Telemetry } from "../telemetry/telemetry.ts";

/** Optional packages that users install to enable telemetry. */
const PACKAGES = [
  "@opentelemetry/api",
  "@opentelemetry/exporter-metrics-otlp-http",
  "@opentelemetry/exporter-trace-otlp-http",
  "@opentelemetry/resources",
  "@opentelemetry/sdk-metrics",
  "@opentelemetry/sdk-trace",
] as const;

/** @throws UsageError if the packages are missing, or if the run uses virtual time. */
export async function openTelemetry(plan: Plan): Promise<Telemetry> {
  if (plan.driver === "sim")
    throw new UsageError(
      "Telemetry does not work with --on sim: simulated runs have no wall-clock timestamps",
      {
        hint: "Turn telemetry off, or run with --on local or docker.",
      },
    );
  await assertPackages("Telemetry", PACKAGES);
  const { startTelemetry } = await import("../telemetry/telemetry.ts");
  return startTelemetry(plan);
}
