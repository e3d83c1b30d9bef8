import { text } from "node:stream/consumers";
import type Dockerode from "dockerode";
import { eachLine } from "../../../node/line-splitter.ts";
import type { NodeContainerSpec } from "../container-spec.ts";
import { dockerRequest } from "../docker-request.ts";
import {
  type HelperContainer,
  PTRACE_PRIVILEGES,
  sharingProcessesOf,
  startAttached,
} from "../helper-container.ts";
import { labelsOf } from "../labels.ts";
import { IO_PROGRAM } from "../storage/disk-helper/protocol.ts";
import type { StraceSpec } from "./strace.ts";

export interface IoCall {
  /** Empty unless the call is held. */
  readonly id: string;
  readonly name: string;
  /** The file, or the old and the new name of a rename. */
  readonly paths: readonly string[];
}

type Mode = "watch" | "hold";

/** The helper that sees the syncs and renames of one container, and exits with it. io-agent.c describes the protocol. */
export class IoAgent {
  /** Resolves to the helper's error output when it has exited. */
  readonly ended: Promise<string>;
  readonly #helper: HelperContainer;
  readonly #responses: ((isOk: boolean) => void)[] = [];
  #hasEnded = false;

  /** The container must have been started with {@link withIoAgent}. It waits for this helper. */
  static async start(
    { docker, image, labels, name }: StraceSpec,
    containerId: string,
    mode: Mode,
    onCall: (call: IoCall, agent: IoAgent) => void,
  ): Promise<IoAgent> {
    const helper = await startAttached(docker, name, {
      Cmd: [IO_PROGRAM, mode],
      Image: image,
      Labels: labels,
      User: "0:0",
      HostConfig: {
        ...sharingProcessesOf(containerId),
        LogConfig: { Type: "none", Config: {} },
      },
    });
    return new IoAgent(helper, onCall);
  }

  private constructor(helper: HelperContainer, onCall: (call: IoCall, agent: IoAgent) => void) {
    this.#helper = helper;
    const { errors, output } = helper.streams;
    // A broken connection also ends the error output.
    output.on("error", () => {});
    eachLine(output, (line) => {
      const [kind, id = "", name = "", ...paths] = line.split("\t");
      if (kind === "call") onCall({ id, name, paths: paths.filter((it) => it !== "") }, this);
      else this.#responses.shift()?.(kind === "ok");
    });
    this.ended = text(errors).finally(() => {
      this.#hasEnded = true;
      for (const respond of this.#responses.splice(0)) respond(false);
      void helper.remove();
    });
  }

  /** Resolves to false if the command failed, or the helper has exited. */
  async send(command: Mode | "stop" | `${"pass" | "perform"} ${string}`): Promise<boolean> {
    if (this.#hasEnded) return false;
    this.#helper.streams.input.write(`${command}\n`);
    return new Promise((resolve) => this.#responses.push(resolve));
  }
}

/** Puts the agent in front of the image's entry point. @param shared the volume that has the program. */
export async function withIoAgent(
  spec: NodeContainerSpec,
  shared: Dockerode.MountSettings,
): Promise<NodeContainerSpec> {
  const { command, docker, image, mounts } = spec;
  const { Config } = await dockerRequest(
    `inspect image ${image}`,
    docker.getImage(image).inspect(),
  );
  return {
    ...spec,
    command: command?.length ? command : Config.Cmd,
    entryPoint: [`${shared.Target}/${IO_PROGRAM}`, "run", ...[Config.Entrypoint ?? []].flat()],
    mounts: [...mounts, shared],
  };
}

/** Tries the agent in a container. Returns null on success, otherwise why it cannot work here. */
export async function whyNoIoAgent(
  { docker }: { readonly docker: Dockerode },
  image: string,
  runId: string,
): Promise<string | null> {
  const { remove, streams } = await startAttached(docker, `faultline-${runId}-io`, {
    Cmd: [IO_PROGRAM, "run"],
    Image: image,
    Labels: labelsOf(runId),
    HostConfig: { ...PTRACE_PRIVILEGES, Init: false },
  });
  const problem = (await text(streams.errors).finally(remove)).trim();
  return problem === "" ? null : `I/O sites need Linux 5.19 and Docker 20.10 or later (${problem})`;
}
