import { WORKLOADS } from "../../../../workloads/registry.ts";
import type { ServerEndpoint } from "../../../cluster/server/endpoint.ts";
import { rolesOf } from "../../../cluster/server/roles.ts";
import { trackingEndpoints } from "../../../cluster/server/tracked-endpoints.ts";
import { UsageError } from "../../../core/errors.ts";
import type { NodeId } from "../../../core/ids.ts";
import { openRuns } from "../../../hunt/run-case.ts";
import { runFlagsOf } from "../../../run/plan/run-request.ts";
import { additionsFor } from "../../../system/additions.ts";
import { findSystem } from "../../../system/find-system.ts";
import { traitsOf } from "../../../system/node-traits.ts";
import type { Registry } from "../../../system/registry.ts";
import type { System } from "../../../system/system.ts";
import type { DoctorRequest } from "../examine.ts";
import type { Finding } from "../finding.ts";
import { ClientCalls } from "./client-calls.ts";
import { trialPlans } from "./trial-plans.ts";
import { tryPlan, workloadsOf } from "./try-plan.ts";

const TIME_LIMIT_S = 4;
/** A JVM can take many seconds to serve its first write. */
const COLD_TIME_LIMIT_S = 30;

/**
 * Runs a system's workloads briefly and without faults, and then tries its probes, its admin operations and a restart.
 * @throws UsageError unless the request names one system that is made of servers.
 */
export async function trySystem(
  request: DoctorRequest & { readonly on: string | undefined; readonly signal: AbortSignal },
  registry: Registry,
): Promise<readonly Finding[]> {
  const { onProgress: log, out, signal: interrupt, versions } = request;
  const { server, system } = await subjectOf(request, registry);
  const { on = server.existing || rolesOf(server).every((it) => it.command) ? "local" : "docker" } =
    request;
  const settings = settingsOf(system, versions[0]);
  const flagsFor = (timeLimit: number) =>
    runFlagsOf({ system: system.name, on, out, settings, faults: "none", timeLimit }, system);
  const flags = flagsFor(TIME_LIMIT_S);
  const endpoints = new Map<NodeId, ServerEndpoint>();
  const calls = new ClientCalls(server);
  const nodes = trackingEndpoints(calls.server, endpoints);
  const { driver } = await openRuns(flags, { system: { ...system, nodes } }, log);
  const plans = trialPlans(flags, system, driver.capabilities);
  const setup = { calls, driver, endpoints, flags, interrupt, log, server, system };
  const findings: Finding[] = [];
  let mayBeCold = true;
  for (const [at, plan] of plans.entries()) {
    interrupt.throwIfAborted();
    log(`Trying ${workloadsOf(plan).join(", ")} on ${plan.driver}.`);
    const isCold = (): boolean => mayBeCold && calls.coldMethods.length > 0;
    let tried = await tryPlan(plan, setup, () => at === 0 && !isCold());
    if (!tried.isFinal && !interrupt.aborted && isCold()) {
      log(
        `Most calls of ${calls.coldMethods.join(", ")} failed. Trying again for ${COLD_TIME_LIMIT_S} s, in case the nodes are slow to warm up.`,
      );
      const longer = trialPlans(flagsFor(COLD_TIME_LIMIT_S), system, driver.capabilities)[at];
      tried = await tryPlan(longer ?? plan, setup, () => at === 0);
      mayBeCold = !calls.hasFailingMethod;
    }
    findings.push(...tried.findings);
    if (tried.isFinal) return findings;
  }
  const expected = plans
    .flatMap(workloadsOf)
    .flatMap((name) => WORKLOADS.find((it) => it.name === name)?.requests ?? []);
  const additions = additionsFor(system, plans[0]?.nodes.length ?? 1).map(
    (it): Finding => ({ name: "to test more", state: "limited", message: `Add ${it}.` }),
  );
  return [...calls.findings(expected), ...findings, ...additions];
}

async function subjectOf({ config, names, versions }: DoctorRequest, registry: Registry) {
  if (names.length !== 1 || versions.length > 1)
    throw new UsageError(
      `--try takes one system in one version, but got: ${[...names, ...versions].join(" ") || "none"}`,
      {
        hint: "For example: faultline doctor my-db --try",
      },
    );
  const system = await findSystem({ config, system: names[0] }, registry);
  const { server } = traitsOf(system);
  if (server !== null) return { server, system };
  throw new UsageError(
    `--try checks the definition of a server, and ${system.name} is a built-in program`,
    {
      hint: `Run it instead: faultline run ${system.name}`,
    },
  );
}

/** The stress values, with which a hunt starts. */
function settingsOf(system: System, version: string | undefined) {
  const given = version === undefined ? {} : { version };
  if (traitsOf(system).server?.existing) return given;
  const stressed = system.settings.flatMap(({ name, stress = [] }) =>
    stress.slice(0, 1).map((it) => [name, it]),
  );
  const settings = { ...Object.fromEntries(stressed), ...given };
  try {
    system.checkSettings(settings);
    return settings;
  } catch (thrown) {
    if (thrown instanceof UsageError) return given;
    throw thrown;
  }
}
