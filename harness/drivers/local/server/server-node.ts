import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { TEMPORARILY_UNAVAILABLE } from "../../../client/outcomes.ts";
import { newOutputFolder, sdkVariables } from "../../../cluster/common/sdk-output.ts";
import { writeNodeCommand } from "../../../cluster/server/command-file.ts";
import {
  type Definition,
  notStarted,
  type ServerLaunch,
} from "../../../cluster/server/definition.ts";
import {
  addressOf,
  type PlacedNode,
  type ServerAddress,
} from "../../../cluster/server/endpoint.ts";
import { listens } from "../../../cluster/server/listens.ts";
import { upgraded } from "../../../cluster/server/roles.ts";
import { errorReply } from "../../../cluster/server/server-requests.ts";
import { uncaughtText, writeClientError } from "../../../cluster/server/uncaught-errors.ts";
import { messageOf } from "../../../core/errors.ts";
import { eachLine } from "../../../node/line-splitter.ts";
import type { Message } from "../../../node/message.ts";
import { NODE_SETTINGS_VARIABLE, parseNodeSettings } from "../../../node/node-settings.ts";
import { handleClockRequest, restoreClockSkew } from "./server-clock.ts";
import { SERVER_VARIABLE, type ServerNodeSpec } from "./server-node-spec.ts";
import { acceptTunnel } from "./tunnels.ts";
import { untilIdle } from "./until-idle.ts";

const NODE = parseNodeSettings(process.env[NODE_SETTINGS_VARIABLE]);
const LOOPBACK = "127.0.0.1";
const POLL_MS = 20;
const LOG_LINES = 20;
/** Resolves to null, or to why the server cannot be probed. */
let started: Promise<string | null> | null = null;
let logs: ServerLaunch["logs"] = [];

interface Wrapped {
  readonly spec: ServerNodeSpec;
  readonly definition: Definition;
  readonly dataFolder: string;
}

/**
 * Makes this process a Maelstrom node that wraps one node of a third-party server and translates requests into its
 * protocol. The server shares this process group, so both are killed and paused together. This process exits when the
 * server does.
 */
export function wrapServerNode(wrapped: Wrapped): void {
  eachLine(process.stdin, (line) => void onMessage(JSON.parse(line), wrapped));
  process.stdin.once("end", () => process.exit(0));
  // The server receives the same signal, and this process exits after the server does.
  process.on("SIGTERM", () => {});
  // An uncaught error in a client library must not take the server down.
  for (const event of ["uncaughtException", "unhandledRejection"])
    process.on(event, (thrown) => {
      const text = uncaughtText(thrown);
      process.stderr.write(`${text}\n`);
      writeClientError(dirname(wrapped.dataFolder), text);
    });
}

async function onMessage(message: Message, wrapped: Wrapped): Promise<void> {
  if (message.body.type === "init")
    started ??= begin(z.string().parse(message.body.node_id), wrapped);
  const problem = await started;
  const { body, dest, src } = message;
  const reply = !started
    ? notStarted(message)
    : problem && body.type === "init"
      ? {
          src: dest,
          dest: src,
          body: {
            ...errorReply(TEMPORARILY_UNAVAILABLE, problem),
            in_reply_to: body.msg_id ?? null,
          },
        }
      : await answer(message, wrapped);
  if (body.type === "init") restoreClockSkew(NODE.clock);
  if (body.type === "init" && reply.body.type === "error") printLogs();
  process.stdout.write(`${JSON.stringify(reply)}\n`);
}

async function answer(message: Message, { definition }: Wrapped): Promise<Message> {
  const { body, dest, src } = message;
  if (body.type === "faultline.clock")
    return {
      src: dest,
      dest: src,
      body: { ...handleClockRequest(body), in_reply_to: body.msg_id ?? null },
    };
  return definition.answer(message);
}

async function begin(
  name: string,
  { dataFolder, definition, spec }: Wrapped,
): Promise<string | null> {
  const settings = NODE.isUpgraded ? upgraded(spec.settings) : spec.settings;
  const nodes = spec.nodes.map((it) => addressOf(it.name, it.host, it.ports));
  const own = nodes.find((node) => node.name === name) ?? fail(`there is no node ${name}`);
  if (spec.socket !== null && own.host !== LOOPBACK) acceptTunnel(dirname(spec.socket), own);
  const node: PlacedNode = { ...own, nodes, settings, bugs: NODE.bugs, dataFolder };
  const launch = await definition.begin(node).catch((thrown) => fail(messageOf(thrown)));
  logs = launch.logs;
  writeNodeCommand(dirname(node.dataFolder), { command: launch.command });
  start(launch, node.dataFolder);
  if (own.port === 0) await untilIdle();
  return spec.socket === null || own.port === 0 ? null : untilListening(own, launch.readyTimeoutMs);
}

/**
 * The tunnel accepts connections before the server listens, so clients could mistake it for the server.
 * @returns null, or what is wrong after the timeout.
 */
async function untilListening(
  { host, port }: ServerAddress,
  timeoutMs: number,
): Promise<string | null> {
  const deadline = performance.now() + timeoutMs;
  while (!(await listens({ host, port }))) {
    if (performance.now() > deadline) {
      const isLoopbackOnly = await listens({ host: LOOPBACK, port });
      const why = isLoopbackOnly
        ? `it listens on ${LOOPBACK} only; listen on the node's host, ${host}`
        : `it is not listening on port ${port}`;
      return `not ready within ${timeoutMs / 1_000} s: ${why}`;
    }
    await sleep(POLL_MS);
  }
  return null;
}

function start({ command, env: own, files, folder }: ServerLaunch, dataFolder: string): void {
  writeFiles(files, dataFolder);
  const [file, ...args] = command;
  if (file === undefined) fail("the server's command is empty");
  const { [SERVER_VARIABLE]: _, ...env } = process.env;
  const child = spawn(file, args, {
    cwd: folder,
    env: { ...env, ...own, ...sdkVariables(newOutputFolder(dirname(dataFolder), "start")) },
    stdio: ["ignore", 2, 2],
  });
  child.once("error", (error) => fail(`'${file}' cannot be started: ${error.message}`));
  void once(child, "exit").then(([code, signal]) =>
    fail(signal ? `the server was ended by ${signal}` : `the server exited with status ${code}`),
  );
}

/** Skips existing files: they were written before an earlier start, and the server may have changed them. */
function writeFiles(files: ServerLaunch["files"], dataFolder: string): void {
  for (const [path, content] of Object.entries(files)) {
    const file = join(dataFolder, path);
    if (existsSync(file)) continue;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
}

/** Copies the end of the server's own log files to stderr, which error messages quote. */
function printLogs(): void {
  for (const file of logs.filter(existsSync)) {
    const lines = readFileSync(file, "utf8").trimEnd().split("\n").slice(-LOG_LINES);
    process.stderr.write(lines.map((line) => `${basename(file)}: ${line}\n`).join(""));
  }
}

function fail(why: string): never {
  printLogs();
  process.stderr.write(`${why}\n`);
  process.exit(1);
}
