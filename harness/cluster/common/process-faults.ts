import type { GracePeriod } from "../../core/faults/fault-types.ts";
import type { Verification } from "../cluster.ts";
import type { FaultHandler, FaultTable } from "../fault-table.ts";

export const DOWN_ALREADY: Verification = {
  holds: true,
  evidence: { state: "down", already: true },
};
export const NOT_RUNNING: Verification = { holds: false, evidence: { state: "down" } };
export const NOT_DOWN: Verification = {
  holds: false,
  evidence: { error: "the node was not down" },
};

type Steps<Name extends string> = Readonly<Record<Name, () => Promise<Verification>>>;
type Terminable = { terminate(graceMs?: number): Promise<Verification> };

/** The faults of a node that is a real process, which verifies each step itself. */
export const PROCESS_FAULTS = {
  kill: { inject: ({ node }) => node.kill() },
  terminate: { inject: ({ node }, { graceMs }) => node.terminate(graceMs) },
  pause: { inject: ({ node }) => node.pause(), heal: ({ node }) => node.resume() },
} satisfies FaultTable<{ node: Steps<"kill" | "pause" | "resume"> & Terminable }, never>;

interface Upgradable extends Steps<"restart"> {
  readonly node: Terminable;
  isUpgraded: boolean;
}

export const UPGRADE: FaultHandler<Upgradable, GracePeriod> = {
  async inject(member, { graceMs }) {
    const end = await member.node.terminate(graceMs);
    if (!end.holds) return end;
    member.isUpgraded = true;
    return member.restart();
  },
};
