import { expect, test } from "vitest";
import { Sessions } from "../cluster/common/sessions.ts";
import { createRealClock } from "../core/time/real-clock.ts";
import { notifyingOnClose } from "./notify-on-close.ts";

test("tutorial: each contacted node is notified once when the client closes, even if another node is down", async () => {
  const received = [];
  const sessions = new Sessions(createRealClock(), (node, { body, src }) => {
    if (node !== "n1") received.push(`${src} to ${node}: ${body.type}`);
    return node !== "n1";
  });
  const session = notifyingOnClose(sessions.open());
  const calls = ["n1", "n2", "n2"].map((node) => session.call(node, { type: "read" }, 60_000));
  session.close();
  session.close();
  const ends = await Promise.allSettled(calls);
  sessions.closeAll();
  expect(ends.map(({ status }) => status)).toEqual(["rejected", "rejected", "rejected"]);
  expect(received).toEqual(["c0 to n2: read", "c0 to n2: read", "c0 to n2: faultline.goodbye"]);
});
