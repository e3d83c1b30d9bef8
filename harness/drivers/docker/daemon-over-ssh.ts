import { spawn } from "node:child_process";
import http from "node:http";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { SerialQueue } from "../../cluster/common/serial-queue.ts";
import { within } from "../common/within.ts";

/** The SSH address of a daemon. Unset fields come from the user's SSH configuration. */
export interface SshHost {
  readonly host: string;
  readonly port: string | undefined;
  readonly username: string | undefined;
}

const CONNECT_TIMEOUT_S = 10;
const TAIL_CHARS = 1_000;
/** By default, sshd starts to drop connections at ten unfinished logins. Two runs stay below that. */
const PARALLEL_LOGINS = 4;
const IDLE_CONNECTIONS = 16;

/** A hunt connects once for each run, and must not collect idle connections. */
const agents = new Map<string, http.Agent>();

/**
 * Connects to a daemon through the `ssh` program, as the docker CLI does. Keys, SSH_AUTH_SOCK, known hosts and jump
 * hosts therefore work as they do in a terminal. It never prompts, because the run may be unattended.
 */
export function agentOverSsh(ssh: SshHost): http.Agent {
  const args = argumentsOf(ssh);
  const known = agents.get(args.join());
  if (known) return known;
  // Connections are reused, because a login takes far longer than a request.
  const agent = new http.Agent({ keepAlive: true, maxFreeSockets: IDLE_CONNECTIONS });
  const logins = Array.from({ length: PARALLEL_LOGINS }, () => new SerialQueue());
  let count = 0;
  agent.createConnection = (_, onCreated) => {
    void logins[count++ % PARALLEL_LOGINS]?.take(() => {
      const stream = dial(args);
      onCreated?.(null, stream);
      const responded = new Promise((resolve) =>
        stream.once("data", resolve).once("close", resolve),
      );
      return within(1_000 * CONNECT_TIMEOUT_S, responded, () => {});
    });
    return undefined;
  };
  agents.set(args.join(), agent);
  return agent;
}

function argumentsOf({ host, port, username }: SshHost): readonly string[] {
  return [
    "-T",
    "-o",
    "BatchMode=yes",
    "-o",
    `ConnectTimeout=${CONNECT_TIMEOUT_S}`,
    "-o",
    "ServerAliveInterval=30",
    ...(username ? ["-l", username] : []),
    ...(port ? ["-p", port] : []),
    "--",
    host,
    "docker",
    "system",
    "dial-stdio",
  ];
}

function dial(args: readonly string[]): Duplex {
  const child = spawn("ssh", args, { stdio: ["pipe", "pipe", "pipe"] });
  const stream = new Duplex({
    allowHalfOpen: false,
    read: () => child.stdout.resume(),
    // Ignore write errors: if ssh has exited, the close handler reports why.
    write: (chunk, _, done) => child.stdin.write(chunk, () => done()),
    final: (done) => child.stdin.end(() => done()),
    destroy(error, done) {
      child.kill();
      done(error);
    },
  });
  let stderr = "";
  child.stdin.on("error", () => {});
  child.stdout.on("data", (chunk: Buffer) => {
    if (!stream.push(chunk)) child.stdout.pause();
  });
  child.stderr.setEncoding("utf8").on("data", (chunk: string) => {
    stderr = (stderr + chunk).slice(-TAIL_CHARS);
  });
  child.once("error", (error) => stream.destroy(error));
  // Only the exit status shows whether ssh failed.
  child.once("close", (code) => {
    if (code) stream.destroy(new Error(`ssh: ${stderr.trim() || `exit code ${code}`}`));
    else stream.push(null);
  });
  // The agent calls these methods of a socket, so that an idle connection does not keep the process alive.
  const handles = [child, ...(child.stdio.slice(0, 3) as Socket[])];
  return Object.assign(stream, {
    ref: () => handles.map((it) => it.ref()),
    unref: () => handles.map((it) => it.unref()),
    setKeepAlive() {},
    setTimeout() {},
  });
}
