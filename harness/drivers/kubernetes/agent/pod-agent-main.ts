import { mkdirSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import path from "node:path";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { z } from "zod";
import type { Json } from "../../../core/values/json.ts";
import { eachLine } from "../../../node/line-splitter.ts";
import { serveRequests } from "../../common/requests/serve-requests.ts";
import { createNetworkAgent } from "../../network/agent/network-agent.ts";
import type { AgentRequest } from "../../network/agent/protocol.ts";
import { TUNNEL_MARK, Tunnel } from "../../network/agent/tunnel.ts";
import {
  AGENT_DATA_FOLDER,
  HEARTBEAT,
  HEARTBEAT_MS,
  MISSED_HEARTBEATS,
  PID_FILE,
  type PodRequest,
  podRequestSchema,
} from "./protocol.ts";
import { answerProbes, probeService } from "./service-probe.ts";
import { signalContainer } from "./signals.ts";

/**
 * The agent in a Kubernetes pod (see protocol.ts). It removes its rules and exits when stdin closes, or when the
 * controller is silent: a lost machine or network closes no connection.
 */

/** Only the end of a longer log file is read, because a reply is one line. */
const READ_LIMIT_BYTES = 2 * 1024 * 1024;

const network = createNetworkAgent(0);
const requests = new PassThrough();
const tunnel = new Tunnel((line) => process.stdout.write(line));
let missed = 0;

writeFileSync(PID_FILE, `${process.pid}`);
process.stdout.on("error", () => requests.end());
process.stdin.once("end", () => requests.end());
setInterval(() => ++missed > MISSED_HEARTBEATS && requests.end(), HEARTBEAT_MS);
eachLine(process.stdin, (line) => {
  missed = 0;
  if (line === HEARTBEAT) process.stdout.write(`${HEARTBEAT}\n`);
  else if (line.startsWith(TUNNEL_MARK)) tunnel.receive(line);
  else if (!requests.writableEnded) requests.write(`${line}\n`);
});
serveRequests<AgentRequest | PodRequest>(
  {
    requestSchema: z.union([network.requestSchema, podRequestSchema]),
    laneOf: ({ op }) => (op === "probe" ? null : op),
    perform,
    end: network.end,
  },
  requests,
);

async function perform(request: AgentRequest | PodRequest): Promise<Json> {
  switch (request.op) {
    case "hello":
      return null;
    case "signal":
      return signalContainer(request.containerId, request.signal, request.waitMs);
    case "answer-probes":
      return answerProbes(request.from);
    case "probe-services":
      return Promise.all(
        request.targets.map((it) => probeService(it.address, it.port, request.timeoutMs)),
      );
    case "write":
      for (const [name, content] of Object.entries(request.files)) {
        const file = path.join(AGENT_DATA_FOLDER, name);
        mkdirSync(path.dirname(file), { recursive: true });
        writeFileSync(file, content);
      }
      return null;
    case "read": {
      const file = await open(path.join(AGENT_DATA_FOLDER, request.file));
      const start = Math.max(0, (await file.stat()).size - READ_LIMIT_BYTES);
      return text(file.createReadStream({ start }));
    }
    default:
      return network.perform(request);
  }
}
