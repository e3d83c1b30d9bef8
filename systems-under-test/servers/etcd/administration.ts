import type { ServerEndpoint } from "../../../harness/cluster/server/endpoint.ts";
import type { ServerAdministration } from "../../../harness/cluster/server/server.ts";
import { DefiniteFailure } from "../../../harness/cluster/server/server-client.ts";
import type { NodeId } from "../../../harness/core/ids.ts";
import { pollUntil } from "../poll-until.ts";
import { call, compact, textAt } from "./call.ts";
import { encoded } from "./keys.ts";

/** Shorter than Faultline waits for a change, so that a delayed step does not overlap with the next change. */
const START_TIMEOUT_MS = 2_500;

interface Member {
  readonly ID: string;
  /** Missing until the member has started. */
  readonly name?: string;
  readonly peerURLs: readonly string[];
}

/** Keyed by peer URL. */
type Members = ReadonlyMap<string, Member>;

/** Changes members one at a time, as etcd's documentation advises: removals first, then additions. */
export const ETCD_ADMINISTRATION: ServerAdministration = {
  async members(endpoint) {
    const members = await membersOf(endpoint);
    return endpoint.nodes
      .map(({ name }) => name)
      .filter((name) => members.has(peerUrlOf(endpoint, name)));
  },
  async changeMembers(endpoint, { add, remove }) {
    const signal = AbortSignal.timeout(START_TIMEOUT_MS);
    const members = await startedMembers(endpoint, signal).catch(({ message }: Error) => {
      throw new DefiniteFailure(message);
    });
    for (const name of remove) {
      // A new member has its name before it serves, and holds requests until then. One that is down can be removed.
      const node = endpoint.nodes.find((it) => it.name === name);
      await textAt(`${node?.url}/version`, null, signal).catch(() => {});
      const ID = members.get(peerUrlOf(endpoint, name))?.ID;
      await call(endpoint.url, "cluster/member/remove", { ID });
    }
    for (const name of add) {
      if (name !== add[0]) await startedMembers(endpoint, signal);
      await call(endpoint.url, "cluster/member/add", { peerURLs: [peerUrlOf(endpoint, name)] });
    }
  },
  async transferLeadership(endpoint, to) {
    const targetID = (await membersOf(endpoint)).get(peerUrlOf(endpoint, to))?.ID;
    if (targetID === undefined) throw new DefiniteFailure(`${to} is not a member`);
    await call(endpoint.url, "maintenance/transfer-leadership", { targetID });
  },
  /** Compacts up to the current revision. A compaction through one node applies to the whole cluster. */
  async compaction({ url }) {
    const { header } = await call<{ readonly header: { readonly revision: string } }>(
      url,
      "kv/range",
      { key: encoded("now") },
    );
    await compact(url, Number(header.revision));
  },
  defragmentation: ({ url }) => call(url, "maintenance/defragment", {}),
};

/**
 * Waits until no member is still joining. Two that join at once can hang, because each asks for the other's version
 * before it serves its own. One that is removed while it joins can exit with an error.
 */
async function startedMembers(endpoint: ServerEndpoint, signal: AbortSignal): Promise<Members> {
  let members: Members = new Map();
  await pollUntil("all members to start", signal, async () => {
    members = await membersOf(endpoint);
    return [...members.values()].every((it) => it.name);
  });
  return members;
}

async function membersOf({ url }: ServerEndpoint): Promise<Members> {
  const { members } = await call<{ readonly members: readonly Member[] }>(
    url,
    "cluster/member/list",
    {},
  );
  return new Map(members.map((it) => [it.peerURLs[0] ?? "", it]));
}

function peerUrlOf({ nodes }: ServerEndpoint, name: NodeId): string {
  const node = nodes.find((each) => each.name === name);
  return `http://${node?.address.host}:${node?.address.ports.peer}`;
}
