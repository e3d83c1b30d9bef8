import { z } from "zod";
import { id } from "../../common/requests/reply.ts";
import { CHAIN, PROBE_PORTS } from "../../network/agent/rules.ts";

/**
 * A pod's agent is a network agent (see `network/agent/protocol.ts`) with a few more requests. Its input and output
 * also carry the lines of a tunnel (see `network/agent/tunnel.ts`), so one `kubectl exec` serves a pod.
 */

/** The controller sends a heartbeat this often, and the agent echoes it. */
export const HEARTBEAT_MS = 1_000;
export const HEARTBEAT = "~";
/** After this many intervals without a line, each side considers the other dead. */
export const MISSED_HEARTBEATS = 8;

/** The agent writes its process id here, for `faultline heal`. */
export const PID_FILE = "/run/faultline-agent.pid";
/** Where the agent of a pod that Faultline created sees the node's data. */
export const AGENT_DATA_FOLDER = "/data";

/** The agent responds to probes through Services on this port (see `service-probe.ts`). */
export const ECHO_PORT = PROBE_PORTS.first + PROBE_PORTS.count;
export const REMOVE_REDIRECT = `iptables -t nat -D PREROUTING -j ${CHAIN}; iptables -t nat -F ${CHAIN}; iptables -t nat -X ${CHAIN}`;

const signal = z.enum(["SIGKILL", "SIGTERM", "SIGSTOP", "SIGCONT"]);
export type Signal = z.infer<typeof signal>;

export const podRequestSchema = z.discriminatedUnion("op", [
  z.strictObject({ id, op: z.literal("hello") }),
  /** Signals the processes of another container of the pod, and waits up to `waitMs` for the effect. */
  z.strictObject({
    id,
    op: z.literal("signal"),
    containerId: z.string().min(12),
    signal,
    waitMs: z.int().nonnegative(),
  }),
  z.strictObject({ id, op: z.literal("answer-probes"), from: z.array(z.ipv4()).readonly() }),
  z.strictObject({
    id,
    op: z.literal("probe-services"),
    targets: z.array(z.object({ address: z.ipv4(), port: z.int() })).readonly(),
    timeoutMs: z.int().positive(),
  }),
  /** Paths are relative to the data folder. */
  z.strictObject({ id, op: z.literal("write"), files: z.record(z.string(), z.string()) }),
  z.strictObject({ id, op: z.literal("read"), file: z.string() }),
]);
export type PodRequest = z.infer<typeof podRequestSchema>;

export const signaledSchema = z.strictObject({
  /** The number of the container's processes before the signal. */
  found: z.int(),
  /** The state letter of each process that is left. `T` is stopped. */
  states: z.array(z.string()),
});
export type Signaled = z.infer<typeof signaledSchema>;
