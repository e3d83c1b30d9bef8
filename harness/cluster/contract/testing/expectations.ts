import { expect } from "vitest";
import type { Session } from "../../../client/client.ts";
import type { Cluster, Verification } from "../../cluster.ts";
import { PATIENT_MS } from "./timeouts.ts";

const POLL_MS = 50;

let rounds = 0;

/**
 * Expects that exactly these links (sorted, such as `n1->n2`) are blocked. Open links may lose messages while they
 * recover. Once all open links work, nothing sent over a blocked link may have arrived.
 */
export async function expectBlockedLinks(
  eventually: (holds: () => Promise<boolean>, state: () => unknown) => Promise<void>,
  cluster: Cluster,
  session: Session,
  blocked: readonly string[],
  what = "links",
): Promise<void> {
  const round = `round ${rounds++}:`;
  const links = cluster.nodes.flatMap((from) =>
    cluster.nodes.filter((to) => to !== from).map((to) => ({ from, to, name: `${from}->${to}` })),
  );
  const open = links.filter(({ name }) => !blocked.includes(name));
  let received = new Set<string>();
  const silent = () => links.map(({ name }) => name).filter((name) => !received.has(round + name));
  await eventually(async () => {
    for (const { from, to, name } of links)
      await session.call(from, { type: "tell", to, token: round + name }, PATIENT_MS);
    received = await allReceived(cluster, session);
    return open.every(({ name }) => received.has(round + name));
  }, silent);
  expect(silent().sort(), what).toEqual(blocked);
}

async function allReceived(cluster: Cluster, session: Session): Promise<Set<string>> {
  const received = new Set<string>();
  for (const node of cluster.nodes) {
    const reply = await session.call(node, { type: "heard" }, PATIENT_MS);
    for (const token of reply.tokens as readonly string[]) received.add(token);
  }
  return received;
}

/** Polls until `holds` returns true. On a timeout, the error includes the result of `state`. */
export async function waitUntil(
  sleep: (durationMs: number) => Promise<void>,
  holds: () => boolean | Promise<boolean>,
  state: () => unknown = () => "no details",
): Promise<void> {
  for (let waitedMs = 0; !(await holds()); waitedMs += POLL_MS) {
    if (waitedMs > PATIENT_MS)
      throw new Error(`Timed out after ${PATIENT_MS} ms: ${JSON.stringify(state())}`);
    await sleep(POLL_MS);
  }
}

export function expectToHold(proof: Verification | null): void {
  expect(proof?.holds, JSON.stringify(proof?.evidence ?? "the fault had no target")).toBe(true);
}
