import { spawn } from "node:child_process";
import http from "node:http";
import { Duplex } from "node:stream";

/** The SSH address of a daemon. Unset fields come from the user's SSH configuration. */
export interface SshHost {
  readonly host: string;
  readonly port: string | undefined;
  readonly username: string | undefined;
}

const CONNECT_TIMEOUT_S = 10;
const TAIL_CHARS = 1_000;

/**
 * Connects to a daemon through the `ssh` program, as the docker CLI does. Keys, SSH_AUTH_SOCK, known hosts and jump
 * hosts therefore work as they do in a terminal. It never prompts, because the run may be unattended.
 */
export function agentOverSsh(ssh: SshHost, program = "ssh"): http.Agent {
  const agent = new http.Agent();
  agent.createConnection = () => dial(program, argumentsOf(ssh));
  return agent;
}

function argumentsOf({ host, port, username }: SshHost): readonly string[] {
  return [
    "-T",
    "-o",
    "BatchMode=yes",
    "-o",
    `ConnectTimeout=${CONNECT_TIMEOUT_S}`,
    ...(username ? ["-l", username] : []),
    ...(port ? ["-p", port] : []),
    "--",
    host,
    "docker",
    "system",
    "dial-stdio",
  ];
}

function dial(program: string, args: readonly string[]): Duplex {
  const child = spawn(program, args, { stdio: ["pipe", "pipe", "pipe"] });
  const stream = new Duplex({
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
  return stream;
}
