import { DefiniteFailure, type ServerEndpoint } from "faultline";
import { post } from "./http.mjs";
import type { Command, State, StoredEvent } from "./wallet.mjs";

export type Role = "store" | "api" | "projection";

export const WALLETS = ["wallet1", "wallet2", "wallet3"] as const;

/** The state of the wallet after the command. Only `appended` adds an event. */
export type Result = State & { readonly outcome: "appended" | "declined" };

/** The log, and the two copies of the state that are derived from it. */
export type Audit = {
  readonly log: readonly Pick<StoredEvent, "id" | "wallet" | "version">[];
  /** As the command side loads them, from snapshots and later events. */
  readonly states: Readonly<Record<string, State>>;
  /** As the projection has them when it has caught up. */
  readonly views: Readonly<Record<string, State>>;
};

/** Below the `callTimeout` of the system, so that a request that hangs is closed. */
const TIMEOUT_MS = 1_900;

/** Sends commands to its own API node, and queries to the projection. */
export class WalletClient {
  readonly #node: ServerEndpoint<Role>;

  constructor(node: ServerEndpoint<Role>) {
    this.#node = node;
  }

  deposit(command: Command): Promise<Result> {
    return this.#execute("deposit", command);
  }

  pay(command: Command): Promise<Result> {
    return this.#execute("pay", command);
  }

  balance({ wallet }: Pick<Command, "wallet">): Promise<State> {
    return post(`${this.#node.url}/balance`, wallet, TIMEOUT_MS);
  }

  view({ wallet }: Pick<Command, "wallet">): Promise<State> {
    return this.#send("projection", "view", wallet);
  }

  /** @throws while the projection is behind. Faultline then tries again. */
  async audit(): Promise<Audit> {
    const head: number = await this.#send("store", "head");
    const { position, views } = await this.#send("projection", "views");
    if (position < head) throw new Error(`the projection is at event ${position} of ${head}`);
    const states = WALLETS.map(async (wallet) => [wallet, await this.balance({ wallet })]);
    const loaded = Object.fromEntries(await Promise.all(states));
    const log: StoredEvent[] = await this.#send("store", "log");
    if (log.length !== head) throw new Error("a late command arrived during the audit");
    return {
      log: log.map(({ id, wallet, version }) => ({ id, wallet, version })),
      states: loaded,
      views,
    };
  }

  async #execute(route: string, command: Command): Promise<Result> {
    const result = await post(`${this.#node.url}/${route}`, command, TIMEOUT_MS);
    if (result.outcome === "conflict") throw new DefiniteFailure("wrong expected version");
    return result;
  }

  #send(role: Role, route: string, body?: string) {
    return post(`${this.#node.roles[role][0].url}/${route}`, body, TIMEOUT_MS);
  }
}
