import type { JetStreamClient, JetStreamManager } from "@nats-io/jetstream";
import type { KV, KvOptions } from "@nats-io/kv";
import type * as Transport from "@nats-io/transport-node";
import type * as Deprecated from "nats";
import { installedVersion } from "../../../harness/core/optional-packages.ts";

const MAINTAINED = ["@nats-io/transport-node", "@nats-io/jetstream", "@nats-io/kv"];
const USES_DEPRECATED = installedVersion("nats") !== null && !MAINTAINED.every(installedVersion);

/** The deprecated package `nats` serves the projects that have it and lack its successors. */
export const CLIENT_PACKAGES = USES_DEPRECATED ? ["nats"] : MAINTAINED;

type Connection = Transport.NatsConnection;

/** The entries of the client library. The objects that they return are alike in both generations. */
interface Library {
  readonly connect: typeof Transport.connect;
  jetstream(connection: Connection, options: object): JetStreamClient;
  jetstreamManager(connection: Connection, options: object): Promise<JetStreamManager>;
  createBucket(jetstream: JetStreamClient, name: string, options: Partial<KvOptions>): Promise<KV>;
}

export async function loadLibrary(): Promise<Library> {
  if (USES_DEPRECATED) return (await loadDeprecated()) as unknown as Library;
  const { connect } = await import("@nats-io/transport-node");
  const { jetstream, jetstreamManager } = await import("@nats-io/jetstream");
  const { Kvm } = await import("@nats-io/kv");
  return {
    connect,
    jetstream,
    jetstreamManager,
    createBucket: (client, name, options) => new Kvm(client).create(name, options),
  };
}

async function loadDeprecated() {
  return {
    connect: (await import("nats")).connect,
    jetstream: (it: Deprecated.NatsConnection, options: object) => it.jetstream(options),
    jetstreamManager: (it: Deprecated.NatsConnection, options: object) =>
      it.jetstreamManager(options),
    createBucket: (it: Deprecated.JetStreamClient, name: string, options: object) =>
      it.views.kv(name, options),
  };
}

/** JetStream's error code. The deprecated package has it in `api_error`. */
export function apiCodeOf(thrown: unknown): unknown {
  const { api_error, code } = thrown as Deprecated.NatsError;
  return api_error?.err_code ?? code;
}
