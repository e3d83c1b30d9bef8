import { setTimeout as sleep } from "node:timers/promises";
import { ServerHost } from "../server-host.ts";

/** Starts a server, and a stopped process in a session of its own. Prints their ids and their folder, and waits to be killed. */
const host = new ServerHost("test", true);
const server = host.start([
  "redis-server",
  "--port",
  "0",
  "--unixsocket",
  "socket",
  "--loglevel",
  "warning",
  "--logfile",
  "server.log",
]);
const shell = host.start(["sh", "-c", "setsid sh -c 'echo $$; kill -STOP $$' & wait"]);
let stopped = 0;
while (stopped === 0) {
  await sleep(10);
  stopped = Number(host.readLog());
}
process.stdout.write(
  `${JSON.stringify({ pids: [server, shell, stopped], folder: host.folder })}\n`,
);
await sleep(600_000);
