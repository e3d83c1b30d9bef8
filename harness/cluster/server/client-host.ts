import type { Dispatcher } from "undici";

let agent: Promise<Dispatcher> | undefined;

/**
 * What the clients of the shipped servers need from the process that they run in. The simulator replaces these
 * functions, because a simulated client cannot wait for real files, and must keep no state from an earlier run.
 */
export const clientHost = {
  /**
   * Imports one of a system's `clientPackages`. Each simulated run gets a new instance of the package, because counters
   * and random prefixes in its modules end up in requests.
   */
  importPackage<Module>(specifier: string): Promise<Module> {
    return import(specifier);
  },

  /** Imports a part of Faultline that has no state, as in `importOwn(() => import("./grpc.ts"))`. */
  importOwn<Module>(load: () => Promise<Module>): Promise<Module> {
    return load();
  },

  /** A pool of HTTP/1.1 connections. */
  httpAgent(): Promise<Dispatcher> {
    // The package's main module would also install its own dispatcher for `fetch`.
    agent ??= import("undici/lib/dispatcher/agent.js").then((it) => new it.default());
    return agent;
  },
};
