import os from "node:os";
import type Docker from "dockerode";
import { within } from "../common/within.ts";
import { type DaemonAddress, daemonAddress } from "./daemon-address.ts";
import type { Environment } from "./daemon-contexts.ts";
import {
  type DaemonInfo,
  type DaemonVersion,
  negotiatedVersion,
  parseInfo,
  parseVersion,
} from "./daemon-facts.ts";
import { daemonFailure } from "./daemon-failure.ts";
import { agentOverSsh } from "./daemon-over-ssh.ts";

/** A connected Docker daemon. */
export interface Daemon extends DaemonVersion, DaemonInfo {
  readonly docker: Docker;
  /** The daemon's address, in the format of DOCKER_HOST. */
  readonly endpoint: string;
  /** The daemon's machine, on which a Compose service with `network_mode: host` listens. */
  readonly host: string;
  /** The daemon shares the controller's kernel, so both see the same process ids and host files. */
  readonly isLocal: boolean;
}

/** The timeout for the first request to the daemon. */
const RESPONSE_TIMEOUT_MS = 5_000;

/**
 * Finds the Docker daemon as the docker CLI does: DOCKER_HOST (with DOCKER_TLS_VERIFY and DOCKER_CERT_PATH), then
 * DOCKER_CONTEXT, then the current context, then the default socket. Requests its version and configuration, waiting up
 * to 5 and 20 seconds.
 * @throws HarnessError that describes the problem and the command that fixes it.
 */
export async function connectDaemon(
  env: Environment = process.env,
  timeoutMs: number = RESPONSE_TIMEOUT_MS,
): Promise<Daemon> {
  const address = daemonAddress(env);
  try {
    // Imported lazily: loading the client takes a third of a second, which commands without Docker should not pay.
    const { default: Client } = await import("dockerode");
    const options = clientOptions(address);
    const ask = (request: Promise<unknown>, limitMs = timeoutMs): Promise<unknown> =>
      within(limitMs, request, () => {
        const late = new Error(`no response within ${limitMs} ms`);
        throw Object.assign(late, { code: "ETIMEDOUT" });
      });
    const version = parseVersion(await ask(new Client(options).version()));
    // Without an explicit version, the daemon interprets requests by its own newest API version.
    const docker = new Client({ ...options, version: negotiatedVersion(version.apiVersion) });
    // Podman asks the package manager about each of its programs.
    const info = parseInfo(await ask(docker.info(), 4 * timeoutMs));
    const { endpoint, host } = address;
    const isLocal = isOnThisMachine(address) && info.kernel === os.release();
    return { docker, endpoint, host, ...version, ...info, isLocal };
  } catch (thrown) {
    throw daemonFailure(thrown, address);
  }
}

function clientOptions({ options }: DaemonAddress) {
  const { host, port, protocol, username } = options;
  if (protocol !== "ssh" || host === undefined) return options;
  const agent = agentOverSsh({ host, port, username });
  return { ...options, protocol: "http", port: undefined, agent } as const;
}

/** A socket can also lead to a virtual machine, so the caller compares kernel releases too. */
function isOnThisMachine({ options }: DaemonAddress): boolean {
  return options.socketPath !== undefined;
}
