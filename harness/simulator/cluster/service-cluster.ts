import type { IoListener, MessageCounts } from "../../cluster/cluster.ts";
import { BaseCluster } from "../../cluster/common/base-cluster.ts";
import { type FaultControls, faultControls } from "../../cluster/fault-table.ts";
import { onceFailure, onceTimeoutMsOf } from "../../cluster/server/once-roles.ts";
import { onceNodeOf, portsOf, roleOf, startInOrder } from "../../cluster/server/roles.ts";
import type { PlacedEndpoint } from "../../cluster/server/server.ts";
import { ServerAdapter } from "../../cluster/server/server-adapter.ts";
import { HarnessError } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import { deriveSeed } from "../../core/random.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import type { Message } from "../../node/message.ts";
import { EventLoop } from "../nodejs/event-loop.ts";
import { useNetwork } from "../nodejs/hosts.ts";
import { IoEvents } from "../nodejs/io-events.ts";
import type { ServiceNode } from "../nodejs/service-node.ts";
import { CLIENT, type Ending, running, type SimProcess } from "../nodejs/sim-process.ts";
import { destroySockets } from "../nodejs/sockets/socket-patches.ts";
import { Tcp } from "../nodejs/tcp/tcp.ts";
import { untilWriting } from "../programs/until-writing.ts";
import { hasDatabases, SQLITE_LIMIT } from "../servers/sqlite/database-files.ts";
import { ENDINGS, restart, SERVICE_FAULTS, type ServiceTarget } from "./service-faults.ts";
import {
  clientProcessOf,
  nodeOf,
  type RealSetup,
  type ServiceClusterOptions,
} from "./service-processes.ts";
import { verifiedLinks } from "./shared-faults.ts";

export interface PlayOptions {
  readonly realSetup?: RealSetup | null;
  /** The only hosts that run. Default: all. */
  readonly only?: readonly NodeId[];
}

interface Member {
  readonly node: ServiceNode;
  readonly endpoint: PlacedEndpoint;
  /** Null while the node is down. */
  adapter: ServerAdapter | null;
  isReady: boolean;
  /** Set while a fault is stopping the node, whose exit is then no incident. */
  isStopping: boolean;
  /** Whether the node exited while its disk was full. */
  isDownForDisk: boolean;
  ended: Promise<Ending>;
  onEnded: (ending: Ending) => void;
}

/** Runs the roles of a system as simulated Node.js processes. The clients run in one more, which no fault affects. */
export class ServiceCluster extends BaseCluster<Member> {
  readonly driver = "sim";
  /** The nodes, and the processes of the roles that run once. */
  readonly hosts: readonly NodeId[];
  protected readonly control = this.sessions.open();
  protected readonly controls: FaultControls;
  readonly #options: ServiceClusterOptions;
  readonly #loop: EventLoop;
  readonly #tcp: Tcp;
  readonly #client: SimProcess;
  readonly #io = new IoEvents({
    isWatched: (name) => {
      const member = this.members.get(name);
      return member?.isReady === true && member.node.usesDisk;
    },
    halt: (name, how) => this.member(name).node.end(ENDINGS[how]),
    notify: (run) => void this.#client.schedule(0, "trap", run),
  });
  #play: PlayOptions = {};
  #isStopped = false;

  constructor(options: ServiceClusterOptions) {
    const { linkConditions: conditions, nodes, observer, seed, server, world } = options;
    super(nodes, world.clock);
    this.#options = options;
    this.#loop = new EventLoop(world);
    this.hosts = [...nodes, ...Object.keys(server.onceRoles ?? {}).map(onceNodeOf)];
    const hosts = new Map(this.hosts.map((name) => [name, Object.values(portsOf(server, name))]));
    hosts.set(CLIENT, []);
    const mocks = new Map(
      nodes.flatMap((name) => {
        const { mock } = roleOf(server, name);
        return mock ? [[name, mock.hosts] as const] : [];
      }),
    );
    this.#tcp = new Tcp({
      mocks,
      world,
      seed: deriveSeed(seed, "network"),
      conditions,
      observer,
      hosts,
      io: this.#io,
    });
    useNetwork(this.#loop, this.#tcp);
    this.#client = clientProcessOf(options, this.#loop);
    for (const name of this.hosts) this.members.set(name, this.#createMember(name));
    const links = verifiedLinks(nodes, this.#tcp.links, () => this.#tcp.links.heldPackets);
    this.controls = faultControls(SERVICE_FAULTS, {
      links: () => links,
      node: (name) => this.#targetOf(name),
      restart: (name) => restart(this.#targetOf(name)),
      state: (name) => this.member(name).node.state,
      untilWriting: (names, wait) => {
        const disks = names.map((name) => this.member(name).node.disk);
        return untilWriting(world.clock, disks, wait);
      },
    });
  }

  /** Runs `work` in virtual time, as the clients' process. @throws UsageError if a program cannot be simulated. */
  async play<T>(work: () => Promise<T>, options: PlayOptions = {}): Promise<T> {
    this.#play = options;
    const ran = Object.keys(options.realSetup?.outputs ?? {}).map(onceNodeOf);
    const simulated = (options.only ?? this.hosts).filter((name) => !ran.includes(name));
    const nodes = simulated.map((name) => this.member(name).node);
    try {
      for (const node of nodes) await node.prepare();
      return await this.#loop.run(work, {
        client: this.#client,
        afterEvent: () => this.#tcp.flush(),
        tearDown: () => {
          void this.stop();
          destroySockets(this.#client);
        },
      });
    } finally {
      for (const node of nodes) await node.dispose();
    }
  }

  async start(): Promise<void> {
    const nodes = this.nodes.filter((name) => this.#play.only?.includes(name) ?? true);
    await startInOrder(this.#options.server, nodes, async (name) => {
      const problem = await this.#start(name);
      if (problem === null) return;
      throw (
        this.member(name).node.refusal ??
        new HarnessError(`${name} did not start: ${problem}`, {
          hint: "Check the command, the port and `ready` of its definition. A simulated node gets only the variables in `env`.",
        })
      );
    });
  }

  /** Runs a role that runs once to its end. @throws HarnessError if it fails or takes too long. */
  async runOnce(role: string): Promise<void> {
    const { observer, server, world } = this.#options;
    const member = this.member(onceNodeOf(role));
    const { node } = member;
    const output = this.#play.realSetup?.outputs[role];
    if (output !== undefined) return observer.onOutput?.(node.name, "stdout", output);
    const ended = new Promise<Pick<Ending, "how">>((resolve) => {
      member.onEnded = resolve;
    });
    node.start();
    const timeoutMs = onceTimeoutMsOf(roleOf(server, node.name));
    const late = () => ({ how: `did not finish within ${timeoutMs / 1_000} s` });
    const { how } = await withDeadline(world.clock, timeoutMs, ended, late);
    if (how !== "exited with status 0")
      throw node.refusal ?? onceFailure(role, how, node.lastOutput());
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const { node } of this.members.values()) node.end({ by: "power", how: "was stopped" });
    this.sessions.closeAll();
  }

  limits(): readonly NotTested[] {
    return [...this.members.values()].some(({ node }) => hasDatabases(node.machine))
      ? [SQLITE_LIMIT]
      : [];
  }

  watchIo(listener: IoListener): void {
    this.#io.listeners.push(listener);
  }

  settledForMs(): number {
    return this.#tcp.settledForUs / 1_000;
  }

  override messageCounts(): MessageCounts {
    return { ...this.#tcp.counts };
  }

  #targetOf(id: NodeId): ServiceTarget {
    const member = this.member(id);
    return {
      id,
      node: member.node,
      clock: this.#options.world.clock,
      tcp: this.#tcp,
      network: this.#tcp.links,
      isDownForDisk: member.isDownForDisk,
      start: () => this.#start(id),
      expectEnd: () => {
        member.isStopping = true;
        member.isDownForDisk = false;
        return member.ended;
      },
    };
  }

  /** Starts a node and waits until it is ready. Returns null, or what went wrong. */
  async #start(name: NodeId): Promise<string | null> {
    if (this.#isStopped) return "the run has ended";
    const { server, world } = this.#options;
    const member = this.member(name);
    const adapter = new ServerAdapter(world.clock, server, member.endpoint);
    const ended = new Promise<Ending>((resolve) => {
      member.onEnded = resolve;
    });
    Object.assign(member, { adapter, ended, isStopping: false, isDownForDisk: false });
    member.node.start();
    const init = adapter.answer({ src: CLIENT, dest: name, body: { type: "init" } });
    const outcome = await Promise.race([init, ended]);
    if ("how" in outcome) return `it ${outcome.how}.\n${member.node.lastOutput()}`;
    member.isReady = member.adapter === adapter;
    return outcome.body.type === "init_ok"
      ? null
      : `${outcome.body.text}.\n${member.node.lastOutput()}`;
  }

  /** This runs in the event of the node, so everything that involves the clients gets an event of its own. */
  #onEnd(member: Member, ending: Ending): void {
    const { adapter, isReady, isStopping, node, onEnded } = member;
    const isUnplanned = ending.by === "itself" && !isStopping;
    member.isDownForDisk = isUnplanned && node.disk.isFull;
    const cause = member.isDownForDisk ? "disk-full" : null;
    const output = node.lastOutput();
    const error = ending.uncaught && `${ending.uncaught.how}: ${ending.uncaught.error}`;
    Object.assign(member, { adapter: null, isReady: false });
    const notify = (): void => {
      adapter?.close();
      this.sessions.nodeGone(node.name);
      onEnded(ending);
      if (isUnplanned && isReady)
        this.incidentLog.exited(node.name, ending.how, output, cause, [], error);
    };
    if (ending.by === "itself" || running?.isClient === false)
      this.#client.schedule(0, "exit", notify);
    else notify();
  }

  protected submit(node: NodeId, message: Message): boolean {
    const { adapter, isReady } = this.member(node);
    if (adapter === null || !isReady) return false;
    void adapter.answer(message).then((reply) => this.sessions.deliver(asSent(reply)));
    return true;
  }

  #createMember(name: NodeId): Member {
    // Incidents involve the clients, so each gets an event of its own.
    const incident = (kind: "departure" | "refusal") => (message: string) =>
      void this.#client.schedule(0, kind, () => this.incidentLog[kind](name, message));
    const member: Member = {
      ...nodeOf(this.#options, name, {
        simulation: this.#loop,
        io: this.#io,
        realSetup: () => this.#play.realSetup,
        onEnd: (ending) => this.#onEnd(member, ending),
        onRefusal: incident("refusal"),
        reportDeparture: incident("departure"),
      }),
      adapter: null,
      isReady: false,
      isStopping: false,
      isDownForDisk: false,
      ended: new Promise(() => {}),
      onEnded: () => {},
    };
    return member;
  }
}

/** On the other drivers a reply travels as JSON, which also converts values such as dates. */
function asSent(reply: Message): Message {
  return JSON.parse(JSON.stringify(reply));
}
