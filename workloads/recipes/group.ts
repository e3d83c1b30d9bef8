import type { Client, Session } from "../../harness/client/client.ts";
import { random } from "../../harness/core/random.ts";
import { clients, emit, emitEach, untilOk } from "../../harness/generator/index.ts";
import { settled } from "../final-reads/settled-reads.ts";
import type { Workload } from "../workload.ts";
import { groupChecker } from "./group-checker.ts";
import { recipeClient, ZnodeClient } from "./znode-client.ts";

const GROUP = "/group";
const OPERATIONS = ["join", "join", "leave", "members", "members"] as const;

export const group: Workload = {
  name: "group",
  aliases: [],
  summary:
    "group membership on ephemeral znodes: members that leave or go idle eventually disappear",
  requests: ["connect", "create", "children", "delete"],
  generator: ({ seed }) =>
    clients(emitEach((n) => ({ f: random(seed, "group", n).pick(OPERATIONS), value: null }))),
  finalGenerator: () => settled(1, () => untilOk(emit({ f: "members", value: null }))),
  requiredOperations: () => ["join", "members", "leave"].map((f) => ({ f, value: null })),
  openClient: (session, home, { callTimeoutMs }) => openGroupClient(session, home, callTimeoutMs),
  checkers: () => [groupChecker()],
};

/** Each member is an ephemeral znode. A client that joins twice has two members. */
function openGroupClient(session: Session, home: string, timeoutMs: number): Client {
  const znodes = new ZnodeClient(session, home, timeoutMs);
  const own: string[] = [];
  return recipeClient(
    session,
    home,
    (f) => f !== "members",
    async ({ f }) => {
      if (f === "members") {
        const { refusal, reply } = await znodes.try({ type: "children", path: GROUP });
        return { type: "ok", value: refusal === null ? (reply.children ?? null) : [] };
      }
      if (f === "join") {
        const path = await znodes.createOwn(GROUP);
        own.push(path);
        return { type: "ok", value: path };
      }
      const path = own.pop();
      if (path === undefined) return { type: "fail", error: "not-a-member" };
      // The znode may already have expired with its session.
      await znodes.try({ type: "delete", path });
      return { type: "ok", value: path };
    },
  );
}
