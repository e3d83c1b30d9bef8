import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { ETCD_ADMINISTRATION } from "./administration.ts";

const nodes = ["n1", "n2", "n3"].map((name) => ({
  name,
  address: { host: name, ports: { peer: 1 } },
}));

/** Makes changes through a gateway. A new member starts once it has been listed, unless `isDown`. */
async function stepsOf(changes, { isDown = false } = {}) {
  const timeout = new AbortController();
  const spy = vi.spyOn(AbortSignal, "timeout").mockReturnValue(timeout.signal);
  const members = [{ name: "n1", peerURLs: ["http://n1:1"] }];
  const steps = [];
  const gateway = createServer(async (request, response) => {
    const starting = members.find((it) => !it.name);
    const verb = request.url.split("/").at(-1);
    if (verb === "add") members.push(await json(request));
    response.end(JSON.stringify({ members }));
    if (verb !== "list") steps.push(verb);
    else if (starting && isDown) timeout.abort();
    else if (starting) {
      starting.name = "started";
      steps.push("start");
    }
  }).listen(0, "127.0.0.1");
  await once(gateway, "listening");
  onTestFinished(() => {
    spy.mockRestore();
    gateway.close();
  });
  const url = `http://127.0.0.1:${gateway.address().port}`;
  const endpoint = { url, nodes: nodes.map((it) => ({ ...it, url })) };
  for (const change of changes)
    await ETCD_ADMINISTRATION.changeMembers(endpoint, { add: [], remove: [], ...change }).catch(
      ({ definite }) => steps.push(definite ? "refused" : "incomplete"),
    );
  return steps;
}

test("each step waits until the newest member has started", async () => {
  const steps = await stepsOf([{ add: ["n2", "n3"] }, { remove: ["n3"] }]);
  expect(steps).toEqual(["add", "start", "add", "start", "version", "remove"]);
});

test("a member that does not start ends its change, and the next one is refused", async () => {
  const steps = await stepsOf([{ add: ["n2", "n3"] }, { remove: ["n1"] }], { isDown: true });
  expect(steps).toEqual(["add", "incomplete", "refused"]);
});
