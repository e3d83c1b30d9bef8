import type { JetStreamClient, JetStreamManager } from "@nats-io/jetstream";
import type { KV, KvOptions } from "@nats-io/kv";
import type * as Transport from "@nats-io/transport-node";
import { clientHost } from "../../../harness/cluster/server/client-host.ts";
import { installedVersion } from "../../../harness/core/optional-packages.ts";

const MAINTAINED = ["@nats-io/transport-node", "@nats-io/jetstream", "@nats-io/kv"];
const DEPRECATED = "nats";
const USES_DEPRECATED =
  installedVersion(DEPRECATED) !== null && !MAINTAINED.every(installedVersion);

/** The deprecated package `nats` serves the projects that have it and lack its successors. */
export const CLIENT_PACKAGES = USES_DEPRECATED ? [DEPRECATED] : MAINTAINED;

type Connection = Transport.NatsConnection;

/** The entries of the client library. The objects that they return are alike in both generations. */
interface Library {
  readonly connect: typeof Transport.connect;
  jetstream(connection: Connection, options: object): JetStreamClient;
  jetstreamManager(connection: Connection, options: object): Promise<JetStreamManager>;
  createBucket(jetstream: JetStreamClient, name: string, options: Partial<KvOptions>): Promise<KV>;
}

export async function loadLibrary(): Promise<Library> {
  if (USES_DEPRECATED) return loadDeprecated();
  const { connect } = await clientHost.importPackage<typeof Transport>("@nats-io/transport-node");
  const { jetstream, jetstreamManager } =
    await clientHost.importPackage<typeof import("@nats-io/jetstream")>("@nats-io/jetstream");
  const { Kvm } = await clientHost.importPackage<typeof import("@nats-io/kv")>("@nats-io/kv");
  return {
    connect,
    jetstream,
    jetstreamManager,
    createBucket: (client, name, options) => new Kvm(client).create(name, options),
  };
}

/** In the deprecated package, the entries are methods. */
interface Methods {
  jetstream(options: object): JetStreamClient;
  jetstreamManager(options: object): Promise<JetStreamManager>;
  readonly views: { kv(name: string, options: object): Promise<KV> };
}

async function loadDeprecated(): Promise<Library> {
  return {
    connect: (await clientHost.importPackage<typeof Transport>(DEPRECATED)).connect,
    jetstream: (it: Connection & Methods, options) => it.jetstream(options),
    jetstreamManager: (it: Connection & Methods, options) => it.jetstreamManager(options),
    createBucket: (it: JetStreamClient & Methods, name, options) => it.views.kv(name, options),
  };
}

/** JetStream's error code. The deprecated package has it in `api_error`. */
export function apiCodeOf(thrown: unknown): unknown {
  const { api_error, code } = thrown as { api_error?: { err_code?: number }; code?: unknown };
  return api_error?.err_code ?? code;
}
