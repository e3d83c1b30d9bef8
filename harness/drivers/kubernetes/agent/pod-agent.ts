import { PassThrough } from "node:stream";
import { z } from "zod";
import { HarnessError, messageOf } from "../../../core/errors.ts";
import { eachLine } from "../../../node/line-splitter.ts";
import { RequestLine } from "../../common/requests/request-line.ts";
import { type AgentClient, agentOn } from "../../network/agent/agent-client.ts";
import type { AgentRequest } from "../../network/agent/protocol.ts";
import { TUNNEL_MARK, Tunnel } from "../../network/agent/tunnel.ts";
import { ARCHITECTURE_HINT, untilStarted, type WatchedPod } from "../containers.ts";
import { AGENT_COMMAND } from "./agent-container.ts";
import {
  HEARTBEAT,
  HEARTBEAT_MS,
  MISSED_HEARTBEATS,
  type PodRequest,
  type Signal,
  type Signaled,
  signaledSchema,
} from "./protocol.ts";

/** The controller's client for the agent in one pod. See `protocol.ts` for its requests. */
export interface PodAgent extends AgentClient {
  /** False once the agent has exited, is unreachable or was closed. */
  isAlive(): boolean;
  signal(containerId: string, signal: Signal, waitMs: number): Promise<Signaled>;
  answerProbes(from: readonly string[]): Promise<unknown>;
  /** Resolves to the responses, in order. See `service-probe.ts`. */
  probeServices(
    targets: readonly { address: string; port: number }[],
    timeoutMs: number,
  ): Promise<readonly string[]>;
  write(files: Readonly<Record<string, string>>): Promise<unknown>;
  read(file: string): Promise<string>;
}

const DEADLINE_MS = 15_000;
const START_MS = 45_000;

/** Waits for an agent's container, and starts the agent in it. @throws HarnessError if either fails. */
export async function startPodAgent(pod: WatchedPod, container: string): Promise<PodAgent> {
  const target = [`--namespace=${pod.namespace}`, pod.name, `--container=${container}`];
  try {
    await untilStarted(pod, container);
    return await connect(pod, target);
  } catch (thrown) {
    const log = await pod.kubectl.run(["logs", ...target]).catch(() => "");
    if (!`${log} ${messageOf(thrown)}`.includes("exec format error")) throw thrown;
    const message = `Faultline's image is for another CPU architecture than the machine of the pod ${pod.name}`;
    throw new HarnessError(message, { hint: ARCHITECTURE_HINT });
  }
}

async function connect(pod: WatchedPod, target: readonly string[]): Promise<PodAgent> {
  const child = pod.kubectl.spawn(["exec", "--stdin", ...target, "--", ...AGENT_COMMAND]);
  const write = (text: string) => child.stdin.writable && child.stdin.write(text);
  const tunnel = new Tunnel(write);
  const replies = new PassThrough();
  let missed = -START_MS / HEARTBEAT_MS;
  let isAlive = true;
  const heartbeat = setInterval(() => {
    if (++missed > MISSED_HEARTBEATS) child.kill("SIGKILL");
    else write(`${HEARTBEAT}\n`);
  }, HEARTBEAT_MS);
  eachLine(child.stdout, (text) => {
    missed = 0;
    if (!text.startsWith(TUNNEL_MARK)) replies.write(`${text}\n`);
    else if (text !== HEARTBEAT) tunnel.receive(text);
  });
  child.once("close", () => {
    isAlive = false;
    clearInterval(heartbeat);
    tunnel.close();
    replies.end();
  });
  const line = new RequestLine<AgentRequest | PodRequest>(
    { input: child.stdin, output: replies, errors: child.stderr },
    {
      name: `The agent in the pod ${pod.name}`,
      deadlineMs: DEADLINE_MS,
      hint: "The agent needs this version's image, and a kernel and container runtime that support iptables. See docs/kubernetes.md.",
    },
  );
  await line.ask(z.null(), { op: "hello" }, START_MS).catch((thrown: unknown) => {
    child.kill("SIGKILL");
    throw thrown;
  });
  return {
    ...agentOn(line, tunnel),
    isAlive: () => isAlive,
    signal: (containerId, signal, waitMs) =>
      line.ask(signaledSchema, { op: "signal", containerId, signal, waitMs }, waitMs),
    answerProbes: (from) => line.ask(z.null(), { op: "answer-probes", from }),
    probeServices: (targets, timeoutMs) =>
      line.ask(z.array(z.string()), { op: "probe-services", targets, timeoutMs }, timeoutMs),
    write: (files) => line.ask(z.null(), { op: "write", files }),
    read: (file) => line.ask(z.string(), { op: "read", file }),
    close() {
      isAlive = false;
      line.close();
    },
  };
}
