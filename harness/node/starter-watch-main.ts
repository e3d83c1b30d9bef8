import { workerData } from "node:worker_threads";

const POLL_MS = 500;

// When the parent exits, this process is reparented and its parent ID changes.
setInterval(() => {
  if (process.ppid !== workerData) process.kill(process.pid, "SIGKILL");
}, POLL_MS);
