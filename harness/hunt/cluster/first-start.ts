import { roleOf } from "../../cluster/server/roles.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { random } from "../../core/random.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { isBuiltIn } from "../../system/registry.ts";
import { Choices } from "./choices.ts";
import type { ClusterHunt } from "./cluster-request.ts";
import type { Knowledge } from "./store.ts";

/** A node that never starts tests nothing else, so only a share of the runs has such crashes. Each costs a start. */
const ALONE = { share: 2 / 3, points: 4 } as const;
const IN_CLUSTER = { share: 1 / 3, points: 2 } as const;
/** A kill leaves the same files each time, while a power loss has many outcomes. */
const KILL_SHARE = 1 / 3;

/** Gives each I/O site that earlier runs had in a first start its turn, before and after its call. */
export function firstStartCrashes(
  { aimedFaults, faults, nodes, seed }: Plan,
  { subject: { system } }: ClusterHunt,
  knowledge: Knowledge,
): Pick<Plan, "firstStartCrashes"> {
  const { server } = traitsOf(system);
  // The `recover` hook needs a cluster that has started.
  if (!server || server.recover || aimedFaults || !faults.includes("crash-point")) return {};
  // The first start of a shipped server is that of Faultline's own script.
  const own = nodes.filter((it) => !isBuiltIn(system) && roleOf(server, it).origin === undefined);
  const sites = (knowledge.sites[nodes.length] ?? []).filter(({ calls }) => calls.firstStart > 0);
  const victims = own.filter((node) => sites.some((it) => it.nodes.includes(node)));
  const stream = random(seed, "search", "first start");
  const choices = new Choices(knowledge.choices, stream);
  const { points: length, share } = nodes.length === 1 ? ALONE : IN_CLUSTER;
  if (victims.length === 0 || !choices.share("crashes in the first start", share)) return {};
  const node = choices.pick("node to crash in its first start", victims);
  const by = choices.share("kill in the first start", KILL_SHARE) ? "kill" : "power-loss";
  const options = sites
    .filter((it) => it.nodes.includes(node))
    .flatMap((site) =>
      (["before", "after"] as const).map((when) => {
        const at = `${when}-${site.call}` as const;
        return { name: `${at} ${site.file}`, at, site };
      }),
    );
  const picked = Array.from({ length }, () =>
    choices.pickNamed(`${by} in the first start`, options, () => 1),
  );
  const points = [...new Set(picked)].map(({ at, site }) => ({
    at,
    file: site.file,
    // The first calls on a file give it its header, so they are the most likely.
    nth: stream.between(1, stream.between(1, Math.ceil(site.calls.firstStart / site.nodes.length))),
  }));
  return { firstStartCrashes: { node, by, points } };
}
