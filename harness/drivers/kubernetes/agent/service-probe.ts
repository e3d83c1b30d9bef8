import { once } from "node:events";
import net from "node:net";
import { run } from "../../network/agent/command.ts";
import { nextProbePort } from "../../network/agent/probe.ts";
import { CHAIN, PROBE_RANGE } from "../../network/agent/rules.ts";
import { ECHO_PORT, REMOVE_REDIRECT } from "./protocol.ts";

// A probe through a Service needs a response with data, which names the pod that kube-proxy chose. The application
// would not send that, so probes are redirected to the agent while they last.

const echo = net.createServer((socket) => {
  socket.on("error", () => {});
  socket.once("data", () => socket.end(socket.localAddress ?? ""));
});

/** Responds to the probes from these addresses with this pod's address. An empty list ends that. */
export async function answerProbes(from: readonly string[]): Promise<null> {
  if (echo.listening) await run("sh", ["-c", `${REMOVE_REDIRECT}; true`]);
  echo.close();
  if (from.length === 0) return null;
  await once(echo.listen(ECHO_PORT, "0.0.0.0"), "listening");
  const redirect = `-A ${CHAIN} -s ${from} -p tcp --sport ${PROBE_RANGE} -j REDIRECT --to-ports ${ECHO_PORT}`;
  const rules = ["*nat", `:${CHAIN} - [0:0]`, redirect, `-I PREROUTING -j ${CHAIN}`, "COMMIT", ""];
  await run("iptables-restore", ["--noflush"], rules.join("\n"));
  return null;
}

/** Resolves to the response, which is empty unless data arrived in both directions within the timeout. */
export function probeService(host: string, port: number, timeoutMs: number): Promise<string> {
  const socket = net.connect({ host, port, localPort: nextProbePort(), timeout: timeoutMs });
  socket.write("?");
  return new Promise<string>((resolve) => {
    socket.once("data", (data) => resolve(data.toString("latin1", 0, 15)));
    for (const event of ["error", "close", "timeout"]) socket.on(event, () => resolve(""));
    // After a normal close, the kernel would go on retransmitting the request.
  }).finally(() => (socket.pending ? socket.destroy() : socket.resetAndDestroy()));
}
