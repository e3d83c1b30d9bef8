import type { Verification } from "../cluster/cluster.ts";
import type { ServerEndpoint } from "../cluster/server/endpoint.ts";
import { type OldFaultSteps, optionNamed } from "../compat/old-names.ts";
import { UsageError } from "../core/errors.ts";
import type { ExplainsCrashes } from "../core/faults/excuses.ts";
import { type ExplicitNodes, NODES_FORMAT } from "../core/faults/explicit-values.ts";
import type { FaultRecord } from "../core/faults/faults.ts";
import type { NodeId } from "../core/ids.ts";
import { random } from "../core/random.ts";
import { attempt, type TargetSpec } from "../nemesis/attempt.ts";
import {
  type Effect,
  type EffectLabels,
  HEAL_LABELS,
  nodesWith,
  recordOfStart,
  recordOfStop,
} from "../nemesis/effects.ts";
import type { Fault, NemesisContext } from "../nemesis/fault.ts";
import { FaultNemesis, startAndStop } from "../nemesis/fault-nemesis.ts";
import { NODE_SHRINKING } from "../nemesis/shrinking.ts";
import {
  chooseNodes,
  firstNodeTargets,
  leadersFor,
  NODE_TARGETS,
  type NodeTarget,
  withBothLeaderTargets,
} from "../nemesis/targets.ts";

/** A user can aim a custom fault at any of these, whatever its own `targets` are. */
const ALL_TARGETS = withBothLeaderTargets(NODE_TARGETS);

type FaultStep = (node: ServerEndpoint) => unknown;

/** The three functions of a user-defined fault. Each receives the endpoint of one target node. */
export interface FaultSteps {
  readonly inject: FaultStep;
  /** Returns true while the fault is active. Called to verify both the injection and the heal. */
  readonly verify: FaultStep;
  readonly heal: FaultStep;
}

/** A user-defined fault: how to inject it on a running node, how to verify that it is active, and how to heal it. */
export type CustomFault = {
  readonly name: string;
  /** The targets to rotate through. Default: one node. */
  readonly targets?: readonly NodeTarget[];
  /**
   * Whether a target node may panic because of the fault: `never`, `while-active`, or `from-then-on` if the fault damages
   * its data. Default: a panic on a target node after the injection makes the run UNKNOWN.
   */
  readonly explainsCrashes?: ExplainsCrashes;
} & (FaultSteps | OldFaultSteps<FaultStep>);

/** The type of a user-defined fault in earlier releases. Programs may extend it, so it cannot become a union. */
export type FaultDefinition = Pick<CustomFault, "name" | "targets"> & OldFaultSteps<FaultStep>;

/** @throws UsageError if a step is missing, or is defined under both its new and its old name. */
export function stepsOf(definition: CustomFault): FaultSteps {
  const step = (name: keyof FaultSteps): FaultStep => {
    const found = optionNamed(definition, name);
    if (typeof found === "function") return found.bind(definition);
    throw new UsageError(`The fault '${definition.name}' has no ${name} function`, {
      hint: "Define inject, verify and heal, such as heal: ({ url }) => fetch(url).",
    });
  };
  return { inject: step("inject"), verify: step("verify"), heal: step("heal") };
}

/** @param endpointOf returns a node's current endpoint. */
export function faultOf(
  definition: CustomFault,
  endpointOf: (node: NodeId) => ServerEndpoint,
): Fault<string> {
  const { name, targets = ["one"] } = definition;
  return {
    ...startAndStop(name),
    summary: "User-defined fault",
    targets,
    otherTargets: ALL_TARGETS,
    firstTargets: firstNodeTargets(targets),
    shrinking: NODE_SHRINKING,
    create: (context) => new DefinedNemesis(definition, endpointOf, context),
  };
}

class DefinedNemesis extends FaultNemesis<NodeTarget, ExplicitNodes> {
  readonly #fault: CustomFault;
  readonly #endpointOf: (node: NodeId) => ServerEndpoint;
  readonly #affected = new Set<NodeId>();
  #target: string = "none";

  constructor(
    fault: CustomFault,
    endpointOf: (node: NodeId) => ServerEndpoint,
    { cluster, seed }: NemesisContext,
  ) {
    super({ ...startAndStop(fault.name), ...NODES_FORMAT, targets: ALL_TARGETS }, cluster, seed);
    this.#fault = fault;
    this.#endpointOf = endpointOf;
  }

  protected async start(
    spec: TargetSpec<NodeTarget, ExplicitNodes>,
    start: number,
  ): Promise<FaultRecord> {
    const { explainsCrashes, name } = this.#fault;
    const nodes = (spec.kind === "target" && spec.among) || this.cluster.nodes;
    const isUp = (node: NodeId): boolean => this.cluster.processes.state(node) === "running";
    const order = random(this.seed, name, start).shuffle(nodes);
    const chosen =
      spec.kind === "explicit"
        ? {
            nodes: nodes.filter((it) => spec.explicit.nodes.includes(it) && isUp(it)),
            remark: null,
          }
        : chooseNodes({
            target: spec.target,
            nodes,
            leaders: await leadersFor(spec.target, this.cluster, nodes),
            order,
            canHit: isUp,
            atMost: nodes.length,
          });
    this.#target = spec.target;
    for (const node of chosen.nodes) this.#affected.add(node);
    const effects = await Promise.all(chosen.nodes.map((node) => this.#do("inject", node)));
    const hit = nodesWith(effects, "verified");
    return {
      ...recordOfStart(effects, {
        fault: name,
        target: this.#target,
        labels: START_LABELS,
        remark: chosen.remark,
      }),
      ...(explainsCrashes && { explainsCrashes }),
      ...(hit.length > 0 && { effect: { nodes: hit } }),
    };
  }

  protected override async stop(): Promise<FaultRecord> {
    const effects = await Promise.all([...this.#affected].map((node) => this.#do("heal", node)));
    for (const node of nodesWith(effects, "verified")) this.#affected.delete(node);
    const target = effects.length === 0 ? "none" : this.#target;
    return recordOfStop(effects, { fault: this.#fault.name, target, labels: HEAL_LABELS });
  }

  /** If another fault takes the node down during injection, the result is `superseded` rather than a failure. */
  async #do(step: "inject" | "heal", node: NodeId): Promise<Effect> {
    const { holds, evidence } = await attempt(() => this.#verified(step, this.#endpointOf(node)));
    if (holds) return { node, result: "verified", evidence };
    const isGone = step === "inject" && this.cluster.processes.state(node) !== "running";
    return { node, result: isGone ? "superseded" : "unverified", evidence };
  }

  async #verified(step: "inject" | "heal", node: ServerEndpoint): Promise<Verification> {
    const steps = stepsOf(this.#fault);
    await steps[step](node);
    const evidence = await steps.verify(node);
    return {
      holds: Boolean(evidence) === (step === "inject"),
      evidence: JSON.parse(JSON.stringify(evidence) ?? "null"),
    };
  }
}

const START_LABELS: EffectLabels = {
  verified: (nodes) => `on ${nodes.join(" ")}`,
  unverified: "not verified as active",
  superseded: "went down in the meantime",
  none: "no eligible node",
};
