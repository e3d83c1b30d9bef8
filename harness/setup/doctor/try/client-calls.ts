import type { Session } from "../../../client/client.ts";
import { completionOfErrorReply } from "../../../client/outcomes.ts";
import { clientMethodsOf, functionsOf } from "../../../cluster/server/client-methods.ts";
import { programProbesOf } from "../../../cluster/server/client-program.ts";
import type { ServerEndpoint } from "../../../cluster/server/endpoint.ts";
import type { Server } from "../../../cluster/server/server.ts";
import { requestsOf } from "../../../cluster/server/server-requests.ts";
import { mapRoles } from "../../../cluster/server/tracked-endpoints.ts";
import { messageOf } from "../../../core/errors.ts";
import { wasExecuted } from "../../../core/history/served.ts";
import { POLL_STREAM } from "../../../core/history/watch-stream.ts";
import { oneLine } from "../../../core/text/visible.ts";
import { membersOf } from "../../../core/values/json.ts";
import type { Body } from "../../../node/message.ts";
import type { Finding } from "../finding.ts";

/** Faultline calls these by itself. */
const NO_REQUESTS = ["constructor", "close", "sessionToken"];

/** The statements of `rows` that only prepare a table. A client can pass these and fail everything else. */
const SETUP = ["drop", "create", "insert"];

interface Outcomes {
  /** In the current cluster, the successes minus the failures that came before the first of them. */
  balance: number;
  isWarm: boolean;
  hasWorked: boolean;
  error?: string;
  /** An unknown outcome after the first success. Earlier ones may be due to the cluster's start. */
  unknown?: string;
  unusable?: string;
}

/** Observes which methods a server's clients have, and how their calls end. */
export class ClientCalls {
  /** The server to start. The methods of an `open` function show only when it is called. */
  readonly server: Server;
  /** The latest read that found a value. */
  lastRead: Body | undefined;
  readonly #methods = new Set<string>();
  readonly #outcomes = new Map<string, Outcomes>();

  constructor(server: Server) {
    this.server = mapRoles(server, (role) => {
      const { client } = role;
      if (typeof client !== "object") {
        for (const name of requestsOf(client))
          if (!Object.hasOwn(programProbesOf(client), name)) this.#methods.add(name);
        return role;
      }
      const methods = clientMethodsOf(client);
      const open = async (endpoint: ServerEndpoint) => {
        const opened = await client.open(endpoint);
        for (const name of functionsOf(opened)) this.#methods.add(name);
        return opened;
      };
      return { ...role, client: { open, methods } };
    });
  }

  /** A new cluster starts cold, whatever the earlier ones did. */
  startCluster(): void {
    for (const it of this.#outcomes.values()) Object.assign(it, { balance: 0, isWarm: false });
  }

  /** The methods that the current cluster has mostly failed from its start, as a server does that is still warming up. */
  get coldMethods(): readonly string[] {
    const all = [...this.#outcomes];
    // More time does not fix a mistake in the client.
    if (all.some(([, it]) => it.unusable !== undefined)) return [];
    return all.flatMap(([name, { balance }]) => (balance < 0 ? name : []));
  }

  get hasFailingMethod(): boolean {
    return [...this.#outcomes.values()].some(({ hasWorked }) => !hasWorked);
  }

  watch(session: Session): Session {
    return {
      ...session,
      call: (node, request, ...rest) => {
        const reply = session.call(node, request, ...rest);
        void reply
          .catch((thrown) => ({ type: "error", text: messageOf(thrown) }))
          .then((it) => this.#add(request, it));
        return reply;
      },
    };
  }

  /** @param expected the methods that the workloads should have called. */
  findings(expected: readonly string[]): readonly Finding[] {
    const called = [...this.#outcomes].map(([name, outcomes]) => findingOf(name, outcomes));
    const working = called.filter(({ state }) => state === "ok").map(({ name }) => name);
    const unused = [...this.#methods].filter(
      (it) => !this.#outcomes.has(it) && !NO_REQUESTS.includes(it),
    );
    const fix = "Check their spelling, or add a workload that calls them: faultline list workloads";
    const isBlocked = (name: string) =>
      expected.includes(name) && called.some(({ state }) => state === "missing");
    const lists: readonly Finding[] = [
      { name: "client", state: "ok", message: working.sort().join(", ") },
      {
        name: "never called",
        state: "limited",
        message: unused.filter((it) => !isBlocked(it)).join(", "),
        fix,
      },
      {
        name: "not reached",
        state: "limited",
        message: unused.filter(isBlocked).join(", "),
        fix: "The workloads call these only after other calls have succeeded.",
      },
    ];
    return [
      ...lists.filter(({ message }) => message !== ""),
      ...called.filter(({ state }) => state !== "ok"),
    ];
  }

  #add(request: Body, reply: Body): void {
    const method = request.type === POLL_STREAM ? "openWatchStream" : request.type;
    if (method === "init" || method.startsWith("faultline.")) return;
    if (reply.type === "rows_ok" && isSetup(request)) return;
    const outcomes = this.#outcomes.get(method) ?? { balance: 0, isWarm: false, hasWorked: false };
    this.#outcomes.set(method, outcomes);
    if (reply.type === "read_ok") this.lastRead = request;
    const failure = reply.type === "error" && completionOfErrorReply(reply, true);
    const text = oneLine(String(reply.text), 300);
    if (reply.unusable) outcomes.unusable = text;
    if (!failure || wasExecuted(failure)) {
      Object.assign(outcomes, { balance: outcomes.balance + 1, isWarm: true, hasWorked: true });
      return;
    }
    if (!outcomes.isWarm) outcomes.balance--;
    if (failure.type === "info" && outcomes.isWarm) outcomes.unknown = text;
    // A follower's refusal must not hide the leader's error.
    else if (reply.leader === undefined || !outcomes.error) outcomes.error = text;
  }
}

function isSetup(request: Body): boolean {
  const [statements] = [request.arguments].flat();
  return [statements].flat().every((it) => SETUP.includes(String(membersOf(it).type)));
}

function findingOf(name: string, { error, hasWorked, unknown, unusable }: Outcomes): Finding {
  if (unusable !== undefined) return { name, state: "missing", message: unusable };
  if (!hasWorked) return { name, state: "missing", message: `no call succeeded: ${error}` };
  if (unknown === undefined) return { name, state: "ok", message: "" };
  return {
    name,
    state: "limited",
    message: `an unknown outcome, without any fault: ${unknown}`,
    fix: "If such a request has no effect, report a definite failure. If it is only slow, raise callTimeout.",
  };
}
