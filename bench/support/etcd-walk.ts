// Three stepped etcd nodes under a random walk of faults, with a minimal client and without the runner or any probe.

import { PERFECT_LINKS } from "../../harness/cluster/cluster.ts";
import { DEFAULT_POLICY } from "../../harness/core/plans/stepper-policy.ts";
import { random } from "../../harness/core/random.ts";
import { CLIENT } from "../../harness/simulator/engine/incarnation.ts";
import { eventLabel, World } from "../../harness/simulator/engine/world.ts";
import { SteppedNode } from "../../harness/simulator/stepper/stepped-node.ts";
import { End } from "../../harness/simulator/tcp/end.ts";
import { Tcp } from "../../harness/simulator/tcp/tcp.ts";

const NAMES = ["n1", "n2", "n3"];
const FAILOVER_MS = 400;
const FAULTS = [
  "isolate",
  "isolate",
  "isolate",
  "isolate",
  "isolate",
  "pause",
  "pause",
  "pause",
  "kill",
];
const LABEL = eventLabel("client", "walk", "");

export class EtcdWalk {
  elections = 0;
  successes = 0;
  readonly world = new World();
  readonly #random = random(1, "walk");
  readonly #tcp: Tcp;
  readonly #nodes: readonly SteppedNode[];
  readonly #idle = new Map(NAMES.map((name) => [name, [] as End[]]));
  /** The nodes that have acknowledged a write since the last fault. */
  readonly #serving = new Set<string>();
  #leader = "n1";

  constructor() {
    const { world } = this;
    const hosts = new Map([...NAMES, CLIENT].map((name) => [name, []]));
    this.#tcp = new Tcp({ world, seed: 1, hosts, observer: {}, conditions: PERFECT_LINKS });
    this.#nodes = NAMES.map((name) => this.#nodeOf(name));
  }

  /** Each episode has a few faults, mostly at the leader, and ends when every node serves. Call `close` afterward. */
  async run(episodes: number): Promise<void> {
    for (const node of this.#nodes) await node.prepare();
    for (const node of this.#nodes) node.start();
    this.#load();
    for (let episode = 0; episode <= episodes; episode++) {
      for (let left = episode && this.#between(1, 8); left > 1; left--) this.#fault();
      this.#serving.clear();
      this.#runUntil(150 * FAILOVER_MS, () => this.#serving.size === NAMES.length);
    }
  }

  async close(): Promise<void> {
    for (const node of this.#nodes) await node.dispose();
  }

  #fault(): void {
    const before = this.#leader;
    const name = this.#random.chance(3, 4) ? before : this.#random.pick(NAMES);
    const node = this.#nodes[NAMES.indexOf(name)] as SteppedNode;
    const kind = this.#random.pick(FAULTS);
    const unheardBy = (it: string) => NAMES.filter((other) => (other === name) !== (it === name));
    this.#burst();
    this.#runUntil(this.#between(0.5, 30));
    if (kind === "isolate")
      this.#tcp.links.partition(new Map(NAMES.map((it) => [it, new Set(unheardBy(it))])));
    else if (kind === "pause") node.pause();
    else node.end({ by: "signal", how: "was killed" });
    if (name === before) this.#runUntil(4 * FAILOVER_MS, () => this.#leader !== before);
    this.#runUntil(FAILOVER_MS * this.#between(0.01, 2));
    this.#tcp.links.partition(new Map());
    if (kind === "kill") node.start();
    else node.resume();
  }

  #load(): void {
    this.#burst();
    this.#after((FAILOVER_MS / 10) * this.#between(1, 10), () => this.#load());
  }

  #burst(): void {
    for (let left = this.#between(1, 8); left > 1; left--)
      this.#after(this.#between(0.1, 10), () => this.#request(this.#random.pick(NAMES)));
  }

  #request(name: string): void {
    const isWrite = this.#random.chance(1, 2);
    const idle = this.#idle.get(name) ?? [];
    const end = idle.pop() ?? this.#connect(name);
    const key = btoa(`${this.successes >> 3}`);
    const body = JSON.stringify(isWrite ? { key, value: btoa(`${this.successes}`) } : { key });
    const head = `POST /v3/kv/${isWrite ? "put" : "range"} HTTP/1.1\r\nHost: etcd\r\nContent-Length: ${body.length}`;
    const cancel = this.#after(5 * FAILOVER_MS, () => end.close());
    let response = "";
    end.onChange = () => {
      const bytes = Buffer.alloc(end.available);
      response += bytes.toString("latin1", 0, end.read(bytes));
      if (!response.startsWith("HTTP/1.1 200") || !/}\s*(0\s*)?$/.test(response)) return;
      cancel();
      end.onChange = () => {};
      idle.push(end);
      this.successes++;
      if (isWrite) this.#serving.add(name);
    };
    end.write(Buffer.from(`${head}\r\n\r\n${body}`));
    this.#tcp.flush();
  }

  #connect(name: string): End {
    const tcp = this.#tcp;
    const local = { ip: tcp.ipOf(CLIENT), port: tcp.freePort(CLIENT) };
    const end = new End(tcp, {
      link: tcp.links.between(CLIENT, name),
      local,
      remote: { ip: tcp.ipOf(name), port: 2379 },
    });
    const { machine } = this.#nodes[0] as SteppedNode;
    end.connect({ machine, isAlive: true, onExit: () => {} });
    return end;
  }

  #nodeOf(name: string): SteppedNode {
    const url = (host: string, port: number) => `http://${this.#tcp.ipOf(host)}:${port}`;
    const command = [
      ...[
        "etcd",
        `--name=${name}`,
        "--data-dir=/data/etcd",
        "--heartbeat-interval=40",
        "--election-timeout=200",
      ],
      ...["listen-client", "advertise-client"].map((it) => `--${it}-urls=${url(name, 2379)}`),
      ...["listen-peer", "initial-advertise-peer"].map((it) => `--${it}-urls=${url(name, 2380)}`),
      `--initial-cluster=${NAMES.map((it) => `${it}=${url(it, 2380)}`)}`,
    ];
    const fail = (problem: unknown): never => {
      throw new Error(`${problem}`);
    };
    return new SteppedNode({
      simulation: { world: this.world, fail },
      tcp: this.#tcp,
      name,
      seed: 1,
      policy: DEFAULT_POLICY,
      dataFolder: "/data",
      diskMegabytes: 512,
      logs: [],
      launch: () => ({ command, env: {}, files: {}, project: null }),
      observer: {
        onOutput: (_, __, text) => {
          if (!text.includes("became leader at")) return;
          this.elections++;
          this.#leader = name;
        },
      },
      onEnd: () => {},
      onRefusal: fail,
      reportDeparture: fail,
    });
  }

  #runUntil(ms: number, holds = () => false): void {
    let isOver = false;
    const cancel = this.#after(ms, () => {
      isOver = true;
    });
    while (!isOver && !holds()) this.world.step();
    cancel();
  }

  #after(ms: number, run: () => void): () => void {
    return this.world.after(Math.round(ms * 1_000), LABEL, run);
  }

  /** Log-uniform. */
  #between(least: number, most: number): number {
    return least * (most / least) ** (this.#random.between(0, 1e6) / 1e6);
  }
}
