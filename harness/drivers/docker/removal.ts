import { setTimeout as sleep } from "node:timers/promises";
import type Dockerode from "dockerode";
import { messageOf } from "../../core/errors.ts";
import { within } from "../common/within.ts";
import { dockerRequest, statusOf } from "./docker-request.ts";
import { type Labels, RUN_LABEL } from "./labels.ts";

/** The label on a sidecar agent. Its value is the id of the user's container that the agent is attached to. */
export const SIDECAR_LABEL = "faultline.beside";

/** All Docker objects that have the label of one run. */
export interface RunObjects {
  readonly runId: string;
  /** The labels of one object. All objects of a run have the same run labels. */
  readonly labels: Labels;
  readonly containers: readonly string[];
  readonly networks: readonly string[];
  readonly volumes: readonly string[];
  /** Sidecar agents on a user's containers, which the run may have partitioned, paused or stopped. */
  readonly guests: readonly Guest[];
}

interface Guest {
  readonly agent: string;
  readonly host: string;
}

export interface Removed {
  readonly containers: number;
  readonly networks: number;
  readonly volumes: number;
  /** What could not be removed, and why. */
  readonly problems: readonly string[];
}

/** A removal can collide with the daemon's own cleanup, or with a volume that is still being released. */
const TRIES = 5;
const RETRY_MS = 200;

/** Lists the Docker objects of one run, or of all runs. @throws HarnessError if Docker fails. */
export async function listRunObjects(
  docker: Dockerode,
  runId: string | null = null,
): Promise<readonly RunObjects[]> {
  const label = runId === null ? RUN_LABEL : `${RUN_LABEL}=${runId}`;
  const filters = { label: [label] };
  const [containers, networks, { Volumes: volumes }] = await dockerRequest(
    "list the resources of runs",
    Promise.all([
      docker.listContainers({ all: true, filters }),
      docker.listNetworks({ filters }),
      docker.listVolumes({ filters }),
    ]),
  );
  const objects = [
    ...containers.map(({ Id, Labels }) => ({ kind: "containers", id: Id, labels: Labels })),
    ...networks.map(({ Id, Labels }) => ({ kind: "networks", id: Id, labels: Labels ?? {} })),
    ...(volumes ?? []).map(({ Name, Labels }) => ({ kind: "volumes", id: Name, labels: Labels })),
  ];
  const runs = new Map<string, typeof objects>();
  for (const object of objects) {
    const run = object.labels[RUN_LABEL] ?? "";
    runs.set(run, [...(runs.get(run) ?? []), object]);
  }
  return [...runs].map(([id, own]) => {
    const ids = (kind: string) => own.filter((object) => object.kind === kind).map(({ id }) => id);
    return {
      runId: id,
      labels: own[0]?.labels ?? {},
      containers: ids("containers"),
      networks: ids("networks"),
      volumes: ids("volumes"),
      guests: own.flatMap(({ id: agent, labels }) => {
        const host = labels[SIDECAR_LABEL];
        return host === undefined ? [] : [{ agent, host }];
      }),
    };
  });
}

/** Removes all objects, including running containers. Never throws; failures are listed in `problems`. */
export async function removeRunObjects(docker: Dockerode, traces: RunObjects): Promise<Removed> {
  const problems: string[] = [];
  await Promise.all(traces.guests.map((guest) => restore(docker, guest)));
  const removeAll = async (ids: readonly string[], remove: Remove): Promise<number> => {
    const results = await Promise.all(ids.map((id) => removeOne(id, remove)));
    problems.push(...results.filter((problem) => problem !== null));
    return results.filter((problem) => problem === null).length;
  };
  const containers = await removeAll(traces.containers, (id) => removeContainer(docker, id));
  const [networks, volumes] = await Promise.all([
    removeAll(traces.networks, (id) => docker.getNetwork(id).remove()),
    removeAll(traces.volumes, (name) => docker.getVolume(name).remove({ force: true })),
  ]);
  return { containers, networks, volumes, problems };
}

/** Podman refuses to remove a container whose namespaces others have joined, so those go first. */
export async function removeContainer(docker: Dockerode, id: string): Promise<void> {
  const remove = () => docker.getContainer(id).remove({ force: true, v: true });
  await remove().catch(async (thrown) => {
    const dependents = messageOf(thrown)
      .split("has dependent containers")[1]
      ?.match(/[0-9a-f]{64}/g);
    if (!dependents) throw thrown;
    await Promise.allSettled(dependents.map((it) => removeContainer(docker, it)));
    await remove();
  });
}

/** How long to wait for an agent, which removes its rules and exits when its input closes. */
const AGENT_EXIT_TIMEOUT_MS = 5_000;

/** Restores a user's container to its state before the run. */
async function restore(docker: Dockerode, { agent, host }: Guest): Promise<void> {
  const container = docker.getContainer(host);
  try {
    const { State } = await container.inspect();
    if (State.Paused) await container.unpause();
    else if (!State.Running) await container.start();
    await within(AGENT_EXIT_TIMEOUT_MS, docker.getContainer(agent).wait(), () => {});
  } catch {
    // The user has removed the container or is changing it right now.
  }
}

type Remove = (id: string) => Promise<unknown>;

/** Returns null if the object is gone, otherwise the error message. */
async function removeOne(id: string, remove: Remove): Promise<string | null> {
  for (let attempt = 1; ; attempt++) {
    try {
      await dockerRequest(`remove ${id}`, remove(id));
      return null;
    } catch (thrown) {
      const status = statusOf(thrown);
      if (status === 404) return null;
      if (status === null || attempt === TRIES) return messageOf(thrown);
    }
    await sleep(RETRY_MS);
  }
}
