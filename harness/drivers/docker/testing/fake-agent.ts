import type { AgentClient } from "../../network/agent/agent-client.ts";
import type { DesiredState, ProbeOutcome, ProbeTarget } from "../../network/agent/protocol.ts";

/** A fake agent that records the states it is given and returns configurable probe results. */
export class FakeAgent implements Pick<AgentClient, "apply" | "probe"> {
  readonly states: DesiredState[] = [];
  /** Selects the states that `apply` rejects. */
  refuses: (state: DesiredState) => boolean = () => false;
  probes: (target: ProbeTarget, timeoutMs: number) => ProbeOutcome = () => "open";

  async apply(state: DesiredState) {
    if (this.refuses(state)) throw new Error("refused");
    this.states.push(state);
    return { ok: true, evidence: {}, tookMs: 1 };
  }

  async probe(targets: readonly ProbeTarget[], timeoutMs: number) {
    return targets.map((target) => ({
      node: target.node,
      outcome: this.probes(target, timeoutMs),
      connectUs: null,
    }));
  }

  get client(): AgentClient {
    return this as unknown as AgentClient;
  }
}
