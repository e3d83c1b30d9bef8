import type { Socket } from "node:net";
import type { z } from "zod";
import { type HelperStreams, RequestLine } from "../../common/requests/request-line.ts";
import {
  type AgentCapabilities,
  type AgentRequest,
  type Applied,
  agentCapabilitiesSchema,
  appliedSchema,
  type Connects,
  type Counters,
  connectsSchema,
  countersSchema,
  type DesiredState,
  type Flood,
  floodSchema,
  type Measurement,
  type Probed,
  type ProbeTarget,
  probeResultSchema,
} from "./protocol.ts";
import { Tunnel } from "./tunnel.ts";

/** The controller's client for one network agent. Methods reject with a HarnessError if the agent exits. */
export interface AgentClient {
  /** Replaces all of this node's network faults with `state` in one step, and reads them back. */
  apply(state: DesiredState): Promise<Applied>;
  /** Connects from this node to each target. Results are in the order of the targets. */
  probe(targets: readonly ProbeTarget[], timeoutMs: number): Promise<readonly Probed[]>;
  connects(measurement: Of<"connects">): Promise<Connects>;
  flood(measurement: Of<"flood">): Promise<Flood>;
  counters(): Promise<Counters>;
  capabilities(): Promise<AgentCapabilities>;
  /** Joins `socket` to a connection that the agent opens in the node's network namespace. */
  forward(socket: Socket, host: string, port: number): void;
  /** Closes the agent's input, which makes it remove its rules and exit. Never throws. */
  close(): void;
  /** Resolves when the agent's output closes, for any reason. */
  readonly ended: Promise<void>;
}

type Of<Kind extends Measurement["kind"]> = Omit<Extract<Measurement, { kind: Kind }>, "kind">;

export interface AgentOptions {
  /** The node that the agent belongs to, for error messages. */
  readonly node: string;
  /** The response timeout, in addition to the time that the requested work may take. */
  readonly deadlineMs?: number;
}

/** `capabilities` is usually an agent's first request, so it also waits for the agent to start, on a busy machine too. */
const START_MS = 50_000;

/** Connects to a running agent. */
export function connectAgent(
  streams: HelperStreams,
  { deadlineMs = 10_000, node }: AgentOptions,
): AgentClient {
  const name = `The network agent of ${node}`;
  const tunnel = new Tunnel((line) => streams.input.writable && streams.input.write(line));
  const output = tunnel.receiveFrom(streams.output);
  return agentOn(
    new RequestLine<AgentRequest>({ ...streams, output }, { name, deadlineMs }),
    tunnel,
  );
}

/** The client for an agent whose line may also carry other requests. */
export function agentOn(
  line: Pick<RequestLine<AgentRequest>, "ask" | "close" | "ended">,
  tunnel: Tunnel,
): AgentClient {
  const measure = <T>(schema: z.ZodType<T>, measurement: Measurement, extraMs = 0): Promise<T> =>
    line.ask(schema, { op: "measure", measurement }, extraMs);
  return {
    apply: (state) => line.ask(appliedSchema, { op: "apply", state }),
    probe: (targets, timeoutMs) =>
      line.ask(probeResultSchema, { op: "probe", targets, timeoutMs }, timeoutMs),
    connects: (wanted) =>
      measure(connectsSchema, { kind: "connects", ...wanted }, wanted.timeoutMs),
    flood: (wanted) => measure(floodSchema, { kind: "flood", ...wanted }, wanted.durationMs),
    counters: () => measure(countersSchema, { kind: "counters" }),
    capabilities: () => line.ask(agentCapabilitiesSchema, { op: "capabilities" }, START_MS),
    forward: (socket, host, port) => tunnel.forward(socket, host, port),
    close: () => line.close(),
    ended: line.ended,
  };
}
