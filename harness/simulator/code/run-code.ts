import type { Stall } from "../../core/history/stalls.ts";
import type { CodeSites } from "../../core/plans/code-sites.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import type { CodeListener } from "./loaded-code.ts";
import { Stalls, type StallsOptions } from "./stalls.ts";
import type { NoSites } from "./table.ts";

const UNKNOWN_RUNTIME = {
  message: "No program has code sites, so there is no coverage, and threads stall only at calls.",
  hint: "Code sites need Go, a JVM, or Rust, C or C++ with line tables.",
};

/** The code sites of all nodes of a run. */
export class RunCode {
  readonly plan: CodeSites;
  readonly stalls: Stall[] = [];
  hasSites = false;
  /** By message. */
  readonly #notices = new Map<string, NoSites>();

  constructor(plan: CodeSites) {
    this.plan = plan;
  }

  listenerOf(machine: StallsOptions["machine"]): CodeListener & { readonly stalls: Stalls | null } {
    const { focus, stalls: policy } = this.plan;
    const stalls = policy ? new Stalls({ policy, focus, machine, log: this.stalls }) : null;
    return {
      stalls,
      mayArm: stalls !== null,
      onLoaded: (code) => {
        this.hasSites = true;
        stalls?.onLoaded(code);
      },
      onNoSites: (notice) => void this.#notices.set(notice.message, notice),
      onArmedSite: (...hit) => stalls?.onArmedSite(...hit) ?? "pass",
    };
  }

  limits(): readonly NotTested[] {
    const notices = [...this.#notices.values()].filter(({ why }) => why !== "foreign");
    const told = notices.length > 0 || this.hasSites ? notices : [UNKNOWN_RUNTIME];
    return told.map(({ hint, message }) => ({ kind: "simulator-limit", message, hint }));
  }
}
