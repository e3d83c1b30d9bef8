import { randomUUID } from "node:crypto";
import type { ServerEndpoint } from "../../../harness/cluster/server/endpoint.ts";
import type { ServerCluster } from "../../../harness/cluster/server/server.ts";
import { firstResponse } from "../first-response.ts";
import { pollUntil } from "../poll-until.ts";

export const CLUSTER_NAME = "faultline";
const TRIAL_STREAM = "faultline-placement";
const MAX_REPLICAS = 5;
const NO_SUITABLE_PEERS = 10_005;
const NO_LEADER = 10_008;

/** JetStream responds without an error once the cluster has elected a leader. */
export async function hasJetStream(node: ServerEndpoint): Promise<boolean> {
  return !(await request(node, "INFO")).includes('"error"');
}

/**
 * The leader refuses to place a replica on a node until it has that node's statistics, which can arrive after the
 * election. Only the system account can list the peers, so this creates a stream and deletes it again.
 */
export async function awaitPlacement({ nodes, signal }: ServerCluster): Promise<void> {
  const [node] = nodes;
  if (!node) return;
  const stream = { name: TRIAL_STREAM, num_replicas: Math.min(nodes.length, MAX_REPLICAS) };
  const steps = { CREATE: JSON.stringify(stream), DELETE: "" };
  for (const [action, body] of Object.entries(steps))
    await pollUntil("JetStream to accept a replicated stream", signal, async () => {
      if (await hasOwnConfiguration(node)) return;
      const response = await request(node, `STREAM.${action}.${TRIAL_STREAM}`, body);
      const [error, code] = /"err_code":(\d+)[^}]*/.exec(response) ?? [];
      if ([NO_SUITABLE_PEERS, NO_LEADER].includes(Number(code))) throw new Error(error);
    });
}

/** A role can replace the server's configuration with one under which the trial could never succeed. */
async function hasOwnConfiguration(node: ServerEndpoint): Promise<boolean> {
  const greeting = await firstResponse(node, "", (text) => text.includes("\r\n"));
  const isUsual = [`"cluster":"${CLUSTER_NAME}"`, '"jetstream":true'].every((field) =>
    greeting.includes(field),
  );
  return !isUsual || /"(auth|tls)_required":true/.test(greeting);
}

/** Calls JetStream's API without the client library, which a role does not require. */
function request(node: ServerEndpoint, subject: string, body = ""): Promise<string> {
  // A shared subject would also receive the late response to an earlier request.
  const inbox = `_INBOX.${randomUUID()}`;
  const publish = `PUB $JS.API.${subject} ${inbox} ${body.length}\r\n${body}\r\n`;
  const isComplete = (text: string) => /^MSG .*\r\n.*\r\n/m.test(text);
  return firstResponse(node, `CONNECT {}\r\nSUB ${inbox} 1\r\n${publish}`, isComplete);
}
