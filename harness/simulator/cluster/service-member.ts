import type { IncidentLog } from "../../cluster/common/incident-log.ts";
import type { Sessions } from "../../cluster/common/sessions.ts";
import type { PlacedEndpoint } from "../../cluster/server/endpoint.ts";
import { onceFailure, onceTimeoutMsOf } from "../../cluster/server/once-roles.ts";
import { roleOf } from "../../cluster/server/roles.ts";
import { ServerAdapter } from "../../cluster/server/server-adapter.ts";
import type { IoSites } from "../../core/faults/io-sites.ts";
import type { NodeId } from "../../core/ids.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import type { Message } from "../../node/message.ts";
import type { Ending } from "../engine/incarnation.ts";
import { ServiceNode } from "../nodejs/service-node.ts";
import { CLIENT, running, type SimProcess } from "../nodejs/sim-process.ts";
import {
  type NodeHooks,
  nodeOf,
  type ServerNode,
  type ServiceClusterOptions,
} from "./service-processes.ts";

/** What all members of a cluster share. */
interface Shared extends ServiceClusterOptions {
  readonly hooks: Pick<NodeHooks, "io" | "realSetup" | "simulation" | "tcp">;
  readonly client: SimProcess;
  readonly sessions: Sessions;
  readonly incidentLog: IncidentLog;
  readonly sites: IoSites;
}

/** The life cycle of one simulated node: its starts, its readiness for requests, and its exits. */
export class ServiceMember {
  readonly node: ServerNode;
  isReady = false;
  /** The fault of its disk that was active when the node exited. */
  downFor: "disk-error" | "disk-full" | null = null;
  /** Whether a full disk still explains an exit, although it has space again. */
  wasJustFull = false;
  readonly #shared: Shared;
  readonly #endpoint: PlacedEndpoint;
  /** Null while the node is down. */
  #adapter: ServerAdapter | null = null;
  /** Set while a fault is stopping the node, whose exit is then no incident. */
  #isStopping = false;
  #wasReady = false;
  #ended = new Promise<Ending>(() => {});
  #onEnded: (ending: Ending) => void = () => {};

  constructor(name: NodeId, shared: Shared) {
    // Incidents involve the clients, so each gets an event of its own.
    const incident = (kind: "departure" | "refusal") => (message: string) =>
      void shared.client.schedule(0, kind, () => shared.incidentLog[kind](name, message));
    const { endpoint, node } = nodeOf(shared, name, {
      ...shared.hooks,
      onEnd: (ending) => this.#onEnd(ending),
      onRefusal: incident("refusal"),
      reportDeparture: incident("departure"),
      onDiskCall: ({ call, follows, path }) => {
        const start = this.#wasReady ? "restart" : "firstStart";
        if (call !== "read")
          shared.sites.countCall(call, path, name, this.isReady ? "running" : start, follows);
      },
    });
    this.node = node;
    this.#endpoint = endpoint;
    this.#shared = shared;
  }

  /** Starts the node and waits until it is ready. Returns null, or what went wrong. */
  async start(): Promise<string | null> {
    const { server, world } = this.#shared;
    const adapter = new ServerAdapter(world.clock, server, this.#endpoint);
    this.#adapter = adapter;
    this.#launch();
    const init = adapter.answer({ src: CLIENT, dest: this.node.name, body: { type: "init" } });
    const outcome = await Promise.race([init, this.#ended]);
    if ("how" in outcome) return `it ${outcome.how}.\n${this.node.output.describe()}`;
    this.isReady = this.#adapter === adapter;
    this.#wasReady ||= this.isReady;
    const { text, type } = outcome.body;
    return type === "init_ok" ? null : `${text}.\n${this.node.output.describe()}`;
  }

  /** Runs a role that runs once to its end. @throws HarnessError if it fails or takes too long. */
  async runOnce(role: string): Promise<void> {
    const { hooks, observer, server, world } = this.#shared;
    const output = hooks.realSetup()?.outputs[role];
    if (output !== undefined) return observer.onOutput?.(this.node.name, "stdout", output);
    this.#launch();
    const timeoutMs = onceTimeoutMsOf(roleOf(server, this.node.name));
    const late = () => ({ how: `did not finish within ${timeoutMs / 1_000} s` });
    const { how } = await withDeadline<{ how: string }>(world.clock, timeoutMs, this.#ended, late);
    if (how !== "exited with status 0")
      throw this.node.output.refusal ?? onceFailure(role, how, this.node.output.describe());
  }

  submit(message: Message): boolean {
    if (this.#adapter === null || !this.isReady) return false;
    // On the other drivers a reply travels as JSON, which also converts values such as dates.
    const deliver = (it: Message) => this.#shared.sessions.deliver(JSON.parse(JSON.stringify(it)));
    void this.#adapter.answer(message).then(deliver);
    return true;
  }

  /** Declares that a fault is stopping the node. Resolves when it has exited. */
  expectEnd(): Promise<Ending> {
    this.#isStopping = true;
    this.downFor = null;
    return this.#ended;
  }

  #launch(): void {
    this.#ended = new Promise((resolve) => {
      this.#onEnded = resolve;
    });
    this.#isStopping = false;
    this.downFor = null;
    this.node.start();
  }

  /** This runs in the event of the node, so everything that involves the clients gets an event of its own. */
  #onEnd(ending: Ending): void {
    const { client, incidentLog, sessions } = this.#shared;
    const { isReady, node } = this;
    const [adapter, onEnded] = [this.#adapter, this.#onEnded];
    const isUnplanned = ending.by === "itself" && !this.#isStopping;
    const cause = isUnplanned ? diskFaultOf(this) : null;
    this.downFor = cause;
    const output = node.output.describe();
    this.#adapter = null;
    this.isReady = false;
    const notify = (): void => {
      adapter?.close();
      sessions.nodeGone(node.name);
      onEnded(ending);
      if (isUnplanned && isReady)
        incidentLog.exited(node.name, ending.how, output, cause, [], ending.uncaught);
    };
    if (ending.by === "itself" || running?.isClient === false) client.schedule(0, "exit", notify);
    else notify();
  }
}

function diskFaultOf({ node, wasJustFull }: ServiceMember): ServiceMember["downFor"] {
  if (!(node instanceof ServiceNode) && node.disk.calls.hasFailedCalls) return "disk-error";
  return node.disk.isFull || wasJustFull ? "disk-full" : null;
}
