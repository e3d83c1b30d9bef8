import { finished } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type Dockerode from "dockerode";
import type { ProcessState, Verification } from "../../../cluster/cluster.ts";
import { SerialQueue } from "../../../cluster/common/serial-queue.ts";
import type { NodeId } from "../../../core/ids.ts";
import { TERMINATE_GRACE_MS } from "../../containers/container-node.ts";
import { dockerRequest, statusOf } from "../docker-request.ts";

type Info = Dockerode.ContainerInspectInfo;

export interface ContainerEvents {
  /** The container exited by itself. */
  onExited(how: string, isRestarting: boolean): void;
  /** The container runs again after such an exit. */
  onRestarted(): void;
}

const POLL_MS = 250;
const KILLED_EXIT_CODE = 137;

/** One of the user's containers. Operations on it run one at a time, in request order. */
export class ProjectContainer {
  readonly id: string;
  readonly container: Dockerode.Container;
  readonly #node: NodeId;
  readonly #queue = new SerialQueue();
  #state: ProcessState = "running";
  /** Ends the watch for unplanned exits. */
  #watching = new AbortController();
  #watch: () => void = () => {};

  constructor(docker: Dockerode, id: string, node: NodeId) {
    this.id = id;
    this.container = docker.getContainer(id);
    this.#node = node;
  }

  get state(): ProcessState {
    return this.#state;
  }

  inspect(): Promise<Info> {
    return dockerRequest(`inspect ${this.#node}`, this.container.inspect());
  }

  /** Null while the container is stopped, or waits for its restart policy. */
  async ifRunning(): Promise<Info | null> {
    const info = await this.inspect();
    return info.State.Running && !info.State.Restarting ? info : null;
  }

  /** Reports exits that Faultline did not cause. */
  supervise(events: ContainerEvents): void {
    this.#watch = () => {
      this.stopWatching();
      this.#watching = new AbortController();
      // If Docker is unreachable, the next fault or the release reports that.
      this.#followExits(events, this.#watching.signal).catch(() => {});
    };
    this.#watch();
  }

  stopWatching(): void {
    this.#watching.abort();
  }

  kill(): Promise<Verification> {
    return this.#end("SIGKILL");
  }

  terminate(graceMs = TERMINATE_GRACE_MS): Promise<Verification> {
    return this.#end("SIGTERM", graceMs);
  }

  /** Docker does not apply a restart policy to a container that was stopped in this way. */
  #end(signal: "SIGKILL" | "SIGTERM", graceMs = 0): Promise<Verification> {
    return this.#queue.take(async () => {
      this.stopWatching();
      if (this.#state === "paused") await this.#setPaused(false);
      const { container } = this;
      const ending =
        signal === "SIGKILL"
          ? container.kill({ signal })
          : container.stop({ t: Math.ceil(graceMs / 1_000) });
      await unlessAlready(dockerRequest(`stop ${this.#node}`, ending));
      await dockerRequest(`wait for ${this.#node} to exit`, container.wait());
      this.#state = "down";
      const { State } = await this.inspect();
      return {
        holds: !State.Running,
        evidence: {
          status: State.Status,
          exitCode: State.ExitCode,
          graceMs,
          graceSufficed: State.ExitCode !== KILLED_EXIT_CODE,
        },
      };
    });
  }

  start(): Promise<void> {
    return this.#queue.take(async () => {
      this.stopWatching();
      await unlessAlready(dockerRequest(`start ${this.#node}`, this.container.start()));
      this.#state = "running";
      this.#watch();
    });
  }

  pause(): Promise<Verification> {
    return this.#queue.take(() => this.#setPaused(true));
  }

  resume(): Promise<Verification> {
    return this.#queue.take(() => this.#setPaused(false));
  }

  /** Runs the service's health check now, because Docker's next run can be 30 seconds away. Null if it has none. */
  async isHealthy({ Config }: Info): Promise<boolean | null> {
    const [kind, ...words] = Config.Healthcheck?.Test ?? [];
    if (kind !== "CMD" && kind !== "CMD-SHELL") return null;
    const Cmd = kind === "CMD" ? words : ["/bin/sh", "-c", ...words];
    const check = async (): Promise<boolean> => {
      const exec = await this.container.exec({ Cmd, AttachStdout: true, AttachStderr: true });
      await finished((await exec.start({})).resume(), { writable: false });
      return (await exec.inspect()).ExitCode === 0;
    };
    return dockerRequest(`run the health check of ${this.#node}`, check()).catch(() => false);
  }

  async #setPaused(isPaused: boolean): Promise<Verification> {
    const change = isPaused ? this.container.pause() : this.container.unpause();
    const failure = await dockerRequest(
      `${isPaused ? "pause" : "resume"} ${this.#node}`,
      change,
    ).then(
      () => null,
      (thrown: unknown) => ({ thrown }),
    );
    const { State } = await this.inspect();
    const isDown = !State.Running || State.Restarting;
    if (failure && !isDown && State.Paused !== isPaused) throw failure.thrown;
    this.#state = isDown ? "down" : State.Paused ? "paused" : "running";
    return { holds: State.Paused === isPaused, evidence: { status: State.Status } };
  }

  async #followExits(events: ContainerEvents, signal: AbortSignal): Promise<void> {
    let startedAt = (await this.inspect()).State.StartedAt;
    for (;;) {
      await sleep(POLL_MS, undefined, { signal });
      const { HostConfig, State } = await this.inspect();
      if (signal.aborted) return;
      const isUp = State.Running && !State.Restarting;
      const isNew = State.StartedAt !== startedAt;
      startedAt = State.StartedAt;
      if (this.#state !== "down" && (!isUp || isNew)) {
        this.#state = "down";
        const policy = HostConfig.RestartPolicy?.Name ?? "";
        const hasPolicy = policy === "always" || policy === "unless-stopped";
        events.onExited(`exited with status ${State.ExitCode}`, hasPolicy || State.Running);
      }
      if (this.#state === "down" && isUp) {
        this.#state = "running";
        events.onRestarted();
      }
    }
  }
}

/** The container's addresses in each of its networks, IPv4 first. Empty if it has no network namespace of its own. */
export function networksOf({ NetworkSettings }: Info): ReadonlyMap<string, readonly string[]> {
  return new Map(
    Object.entries(NetworkSettings.Networks ?? {})
      .filter(([, { IPAddress }]) => IPAddress)
      .map(([name, { GlobalIPv6Address, IPAddress }]) => [
        name,
        [IPAddress, GlobalIPv6Address].filter(Boolean),
      ]),
  );
}

/** 304 and 409 mean that the container already is in the requested state. */
async function unlessAlready(request: Promise<unknown>): Promise<void> {
  try {
    await request;
  } catch (thrown) {
    if (statusOf(thrown) !== 304 && statusOf(thrown) !== 409) throw thrown;
  }
}
