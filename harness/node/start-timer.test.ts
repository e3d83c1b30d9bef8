import { setImmediate as afterInput } from "node:timers/promises";
import { MessageChannel } from "node:worker_threads";
import { expect, test } from "vitest";
import { startTimer } from "./start-timer.ts";

test("a message that arrived during a pause is read before a timer that expired during it", async () => {
  const { port1, port2 } = new MessageChannel();
  const message = new Promise((resolve) => port2.once("message", resolve));
  await afterInput();
  const timer = new Promise((resolve) => startTimer(5, () => resolve("timer")));
  port1.postMessage("message");
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  expect(await Promise.race([timer, message])).toBe("message");
  await timer;
  port1.close();
});
