import { resolve } from "node:path";
import type { Session } from "../../client/client.ts";
import type { IoListener, MessageCounts } from "../../cluster/cluster.ts";
import { BaseCluster } from "../../cluster/common/base-cluster.ts";
import { askView } from "../../cluster/common/node-requests.ts";
import { type FaultControls, faultControls } from "../../cluster/fault-table.ts";
import { ClientFaults } from "../../cluster/proxy/client-faults.ts";
import { onceNodeOf, portsOf, roleOf, startInOrder } from "../../cluster/server/roles.ts";
import { HarnessError } from "../../core/errors.ts";
import { type IoSite, IoSites } from "../../core/faults/io-sites.ts";
import type { FirstStart, SocketRemark } from "../../core/history/notes.ts";
import type { Stall } from "../../core/history/stalls.ts";
import type { NodeId } from "../../core/ids.ts";
import { DEFAULT_POLICY } from "../../core/plans/stepper-policy.ts";
import { deriveSeed } from "../../core/random.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import type { Message } from "../../node/message.ts";
import type { NodeView } from "../../node/program.ts";
import { EventLoop } from "../nodejs/event-loop.ts";
import { useNetwork } from "../nodejs/hosts.ts";
import { ServiceNode } from "../nodejs/service-node.ts";
import { CLIENT, type SimProcess } from "../nodejs/sim-process.ts";
import { destroySockets } from "../nodejs/sockets/socket-patches.ts";
import { untilWriting } from "../programs/until-writing.ts";
import { hasDatabases, SQLITE_LIMIT } from "../servers/sqlite/database-files.ts";
import { SteppedClients } from "../stepper/client-programs.ts";
import { SteppedNode } from "../stepper/stepped-node.ts";
import { Tcp } from "../tcp/tcp.ts";
import { IoEvents } from "../traffic/io-events.ts";
import { CertificateDates } from "./certificate-dates.ts";
import { FirstStarts } from "./first-starts.ts";
import { ENDINGS, restart, SERVICE_FAULTS, type ServiceTarget } from "./service-faults.ts";
import { ServiceMember } from "./service-member.ts";
import {
  clientProcessOf,
  type RealSetup,
  type ServiceClusterOptions,
} from "./service-processes.ts";
import { verifiedLinks } from "./shared-faults.ts";
import { STEPPED_FAULTS, stallDisk } from "./stepped-faults.ts";

const START_HINT =
  "Check the command, the port and `ready` of its definition. A simulated node gets only the variables in `env`.";

export interface PlayOptions {
  readonly realSetup?: RealSetup | null;
  /** The only hosts that run. Default: all. */
  readonly only?: readonly NodeId[];
}

/** Runs the roles of a system as simulated Node.js processes or under steppers. The clients run in one more process, which no fault affects. */
export class ServiceCluster extends BaseCluster<ServiceMember> {
  readonly driver = "sim";
  readonly isStepped: boolean;
  readonly clientPrograms: SteppedClients;
  readonly certificateDates: CertificateDates;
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
      return member?.isReady === true && member.node instanceof ServiceNode && member.node.usesDisk;
    },
    halt: (name, how) => this.member(name).node.end(ENDINGS[how]),
    notify: (run) => void this.#client.schedule(0, "trap", run),
  });
  readonly #sites = new IoSites();
  readonly #clientFaults: ClientFaults | null;
  readonly #firstStarts: FirstStarts;
  #play: PlayOptions = {};
  #isStopped = false;

  constructor(options: ServiceClusterOptions) {
    const { holdsPackets, linkConditions: conditions, nodes, observer, server, world } = options;
    super(nodes, world.clock);
    this.#options = options;
    this.certificateDates = new CertificateDates(world.startMs);
    this.#firstStarts = new FirstStarts(options.firstStartCrashes);
    this.isStepped = Boolean(options.stepped?.size);
    this.#loop = new EventLoop(world, options.refusesAddons);
    this.hosts = [...nodes, ...Object.keys(server.onceRoles ?? {}).map(onceNodeOf)];
    const hosts = new Map(this.hosts.map((name) => [name, Object.values(portsOf(server, name))]));
    hosts.set(CLIENT, []);
    const mocks = new Map(
      nodes.flatMap((name) => {
        const { mock } = roleOf(server, name);
        return mock ? [[name, mock.hosts] as const] : [];
      }),
    );
    const seed = deriveSeed(options.seed, "network");
    const { policy = DEFAULT_POLICY } = options;
    this.#tcp = new Tcp({
      policy: policy.network,
      mocks,
      world,
      seed,
      conditions,
      observer,
      hosts,
      holdsPackets,
      io: this.#io,
    });
    useNetwork(this.#loop, this.#tcp);
    this.#client = clientProcessOf(options, this.#loop);
    this.#clientFaults = options.hasClientProxy ? new ClientFaults(this, options.seed) : null;
    const { incidentLog, sessions } = this;
    this.clientPrograms = new SteppedClients({
      policy,
      client: this.#client,
      tcp: this.#tcp,
      project: resolve(options.folder),
      onProblem: (node, problem) =>
        void this.#client.schedule(0, "refusal", () => {
          if (problem.kind === "limit") incidentLog.departure(node, problem.message);
          else if (problem.error.kind !== "optional")
            incidentLog.refusal(node, `${problem.error.message}. ${problem.error.hint}`);
        }),
    });
    const hooks = {
      simulation: this.#loop,
      io: this.#io,
      tcp: this.#tcp,
      realSetup: () => this.#play.realSetup,
    };
    const shared = {
      ...options,
      hooks,
      client: this.#client,
      incidentLog,
      sessions,
      sites: this.#sites,
    };
    for (const name of this.hosts) this.members.set(name, new ServiceMember(name, shared));
    const links = verifiedLinks(nodes, this.#tcp.links, () => this.#tcp.links.heldPackets);
    this.controls = faultControls(this.isStepped ? STEPPED_FAULTS : SERVICE_FAULTS, {
      links: () => links,
      node: (name) => this.#targetOf(name),
      restart: (name) => restart(this.#targetOf(name)),
      state: (name) => this.member(name).node.state,
      untilWriting: (names, wait) => {
        const disks = names.map((name) => this.member(name).node.disk);
        return untilWriting(world.clock, disks, wait);
      },
      ...(this.isStepped && {
        stallDisk: async (name, afterSyncs) => stallDisk(this.#targetOf(name), afterSyncs),
      }),
    });
  }

  get hasNodePrograms(): boolean {
    return [...this.members.values()].some(({ node }) => node instanceof ServiceNode);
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
      await this.clientPrograms.close();
    }
  }

  async start(): Promise<void> {
    const nodes = this.nodes.filter((name) => this.#play.only?.includes(name) ?? true);
    await startInOrder(this.#options.server, nodes, async (name) => {
      const problem = await this.#firstStarts.start(this.#targetOf(name));
      if (problem === null) return;
      const { refusal } = this.member(name).node.output;
      throw refusal ?? new HarnessError(`${name} did not start: ${problem}`, { hint: START_HINT });
    }).catch((thrown: unknown) => {
      if (!this.firstStart()?.failure) throw thrown;
    });
    for (const { node } of nodes.map((name) => this.member(name))) {
      if (!(node instanceof SteppedNode)) continue;
      node.disk.keepsFailedSyncs = this.#options.keepsFailedSyncs ?? false;
      if (this.#options.hasCorruption) node.markInitialData();
    }
  }

  firstStart(): FirstStart | null {
    return this.#firstStarts.note;
  }

  runOnce(role: string): Promise<void> {
    return this.member(onceNodeOf(role)).runOnce(role);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const { node } of this.members.values())
      node.end({ by: "power", how: "was stopped", isRunOver: true });
    this.sessions.closeAll();
    if (this.#clientFaults) await this.#clientFaults.close();
  }

  override openSession(): Session {
    const session = super.openSession();
    return this.#clientFaults?.proxied(session) ?? session;
  }

  /** Stored runs of Node.js programs have the requests for all parts, and must still replay. */
  override inspect(node: NodeId, part?: "leader"): Promise<NodeView | null> {
    return askView(this.control, node, undefined, this.isStepped ? part : undefined);
  }

  limits(): readonly NotTested[] {
    const usesSqlite = [...this.members.values()].some(({ node }) => hasDatabases(node.machine));
    return [
      ...this.certificateDates.limits,
      ...(usesSqlite ? [SQLITE_LIMIT] : []),
      ...(this.#options.code?.limits() ?? []),
    ];
  }

  stalls(): readonly Stall[] | null {
    return this.#options.code?.hasSites ? this.#options.code.stalls : null;
  }

  suspendFor(work: () => Promise<void>): void {
    this.#loop.suspendFor(work);
  }

  stopCount(): number {
    const nodes = [...this.members.values()].map(({ node }) => node);
    return nodes.reduce((sum, it) => sum + ("stopCount" in it ? it.stopCount : 0), 0);
  }

  ioSites(): readonly IoSite[] | null {
    return this.isStepped ? this.#sites.all : null;
  }

  watchIo(listener: IoListener): void {
    this.#io.listeners.push(listener);
  }

  allowStallsFor(ms: number): void {
    const untilUs = this.#options.world.nowUs + ms * 1_000;
    for (const { node } of this.members.values())
      if (node instanceof SteppedNode) node.allowStallsUntil(untilUs);
  }

  socketRemarks(): readonly SocketRemark[] {
    return this.#tcp.remarks;
  }

  settledForMs(): number {
    return this.#tcp.settledForUs / 1_000;
  }

  override messageCounts(): MessageCounts {
    return { ...this.#tcp.counts };
  }

  protected submit(node: NodeId, message: Message): boolean {
    return this.member(node).submit(message);
  }

  #targetOf(id: NodeId): ServiceTarget {
    const { clock } = this.#options.world;
    const [member, tcp] = [this.member(id), this.#tcp];
    const start = () => this.#start(id);
    return {
      id,
      member,
      node: member.node,
      clock,
      tcp,
      network: tcp.links,
      start,
      sites: this.#sites,
      notify: (run) => void this.#client.schedule(0, "trap", run),
      clientFaults: this.#clientFaults,
    };
  }

  #start(name: NodeId): Promise<string | null> {
    return this.#isStopped ? Promise.resolve("the run has ended") : this.member(name).start();
  }
}
