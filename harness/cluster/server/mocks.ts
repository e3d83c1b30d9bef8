import type { Plan } from "../../core/plans/plan.ts";
import { serveThroughRelay } from "./mock-relay.ts";
import { type MockObserver, MockService } from "./mock-service.ts";
import type { Role, Server } from "./server.ts";
import { mapRoles } from "./tracked-endpoints.ts";

/** The mocks of one run. */
export class Mocks {
  readonly #services = new Map<string, MockService>();
  readonly #closed = new AbortController();
  readonly #isSimulated: boolean;

  constructor({ roles = {} }: Server, { seed }: Plan, isSimulated: boolean) {
    this.#isSimulated = isSimulated;
    for (const [name, { mock }] of Object.entries(roles))
      if (mock) this.#services.set(name, new MockService(name, mock, seed));
  }

  /** Connects the roles that are mocks to the mocks of the current run. */
  static serving(server: Server, current: () => Mocks): Server {
    if (!Object.values(server.roles ?? {}).some(({ mock }) => mock)) return server;
    const served = mapRoles(server, (role, name): Role => {
      if (role.mock === undefined) return role;
      const createServer = () =>
        (current().#services.get(name ?? "") as MockService).createServer();
      return {
        ...role,
        mock: { ...role.mock, createServer },
        async ready(endpoint) {
          const isReady = await role.ready(endpoint);
          if (isReady && !current().#isSimulated)
            serveThroughRelay(createServer(), endpoint, current().#closed.signal);
          return isReady;
        },
      };
    });
    return { ...served, isTracked: true };
  }

  observe(observer: MockObserver | null): void {
    for (const service of this.#services.values()) service.observer = observer;
  }

  /** The task of each call that a mock has performed. Undefined if the role is no mock. */
  effectsAt(role: string): readonly string[] | undefined {
    return this.#services.get(role)?.effects.slice();
  }

  close(): void {
    this.observe(null);
    this.#closed.abort();
  }
}
