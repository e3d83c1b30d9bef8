import { type Duplex, PassThrough } from "node:stream";
import { promisify } from "node:util";
import type Dockerode from "dockerode";
import type { HelperStreams } from "../common/requests/request-line.ts";
import { dockerRequest } from "./docker-request.ts";
import { COMPILED_ROOT } from "./options.ts";

/** A container that runs one of Faultline's helper programs, attached to this process. */
export interface HelperContainer {
  readonly container: Dockerode.Container;
  readonly streams: HelperStreams;
  /** Never rejects. */
  remove(): Promise<void>;
}

/** For a helper that inspects or changes the processes of a node, whose PID namespace it shares. */
export const PTRACE_PRIVILEGES: Dockerode.HostConfig = {
  NetworkMode: "none",
  CapDrop: ["ALL"],
  CapAdd: ["SYS_PTRACE", "DAC_OVERRIDE"],
  SecurityOpt: ["apparmor=unconfined", "label=disable"],
  ReadonlyRootfs: true,
};

/** For such a helper of a running node. It needs no network, but joining one is much faster than creating an empty one. */
export function sharingProcessesOf(containerId: string): Dockerode.HostConfig {
  const node = `container:${containerId}`;
  return { ...PTRACE_PRIVILEGES, PidMode: node, NetworkMode: node };
}

/**
 * @param command a program path relative to the compiled root, and its arguments.
 * @throws HarnessError if Docker fails to start the container, which is then removed.
 */
export function startHelper(
  docker: Dockerode,
  name: string,
  [program, ...args]: readonly [string, ...string[]],
  creation: Dockerode.ContainerCreateOptions,
): Promise<HelperContainer> {
  const Cmd = ["node", `${COMPILED_ROOT}/${program}`, ...args];
  return startAttached(docker, name, { Cmd, ...creation });
}

/** Like {@link startHelper}, for any command. */
export async function startAttached(
  docker: Dockerode,
  name: string,
  creation: Dockerode.ContainerCreateOptions,
): Promise<HelperContainer> {
  const request = docker.createContainer({
    name,
    OpenStdin: true,
    StdinOnce: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    ...creation,
  });
  const container = await dockerRequest(`create container ${name}`, request);
  const remove = (): Promise<void> =>
    dockerRequest(`remove ${name}`, container.remove({ force: true, v: true })).catch(() => {});
  try {
    // Attach before starting, or the first output is lost.
    const streams = await dockerRequest(`attach to ${name}`, attachedStreams(container));
    await dockerRequest(`start container ${name}`, container.start());
    return { container, streams, remove };
  } catch (thrown) {
    await remove();
    throw thrown;
  }
}

async function attachedStreams(container: Dockerode.Container): Promise<HelperStreams> {
  // `container.attach` also sends its options as the request's body, which Podman and proxies pass on to stdin.
  const request = {
    path: `/containers/${container.id}/attach?`,
    method: "POST",
    options: { stream: true, stdin: true, stdout: true, stderr: true },
    file: Buffer.alloc(0),
    hijack: true,
    isStream: true,
    openStdin: true,
    statusCodes: { 200: true, 404: "no such container", 500: "server error" },
  };
  const stream = (await promisify(container.modem.dial).call(container.modem, request)) as Duplex;
  const output = new PassThrough();
  const errors = new PassThrough();
  container.modem.demuxStream(stream, output, errors);
  const finish = (): void => {
    output.end();
    errors.end();
  };
  for (const event of ["end", "close"]) stream.once(event, finish);
  stream.once("error", (error: Error) => {
    output.destroy(error);
    errors.end();
  });
  return { input: stream, output, errors };
}
