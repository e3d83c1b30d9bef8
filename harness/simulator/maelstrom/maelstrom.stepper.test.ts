import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { faultRecord } from "../../core/faults/faults.ts";
import { checkDeterminism } from "../../hunt/independent-seeds/determinism.ts";
import { simulate } from "../../hunt/simulate.ts";
import { planOf } from "../../run/plan/plan.ts";
import { runFlagsOf } from "../../run/plan/run-request.ts";
import { systemGivenBy } from "../../system/user-systems.ts";
import { simCapabilities } from "../simulator.ts";

/** Passes each request through the next node to the lin-kv service. Its argument selects a mistake. */
const PROGRAM = `
import json, random, sys
mistake, waiting = sys.argv[1], {}
def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=mistake != "buffers")
for line in sys.stdin:
    message = json.loads(line)
    source, body = message["src"], message["body"]
    if body["type"] == "init":
        me, nodes = body["node_id"], body["node_ids"]
        print(me, "is up", file=sys.stderr)
        if mistake == "loopback":
            import socket
            listener = socket.create_server(("127.0.0.1", 7000))
            socket.create_connection(("localhost", 7000)).sendall(me.encode())
            assert listener.accept()[0].recv(9) == me.encode()
        send(source, {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif "in_reply_to" in body:
        if body["in_reply_to"] in waiting:
            source, id = waiting.pop(body["in_reply_to"])
            send(source, {**body, "in_reply_to": id})
    elif mistake == "reads":
        print(open(sys.argv[0] + ".txt").read(), file=sys.stderr)
    elif mistake == "exits":
        sys.exit("unknown request")
    else:
        # An id that JavaScript would round.
        id = 2**62 + random.getrandbits(60)
        waiting[id] = source, body["msg_id"]
        if mistake == "splits": body["key"] = me + str(body["key"])
        send("lin-kv" if source in nodes else nodes[nodes.index(me) - 1], {**body, "msg_id": id})
`;

const folder = mkdtempSync(join(tmpdir(), "faultline-maelstrom-"));
writeFileSync(join(folder, "node.py"), PROGRAM);
// Python lists the folder of its script, so a new file there would change the hash.
const logs = join(folder, "logs");
mkdirSync(logs);
afterAll(() => rmSync(folder, { recursive: true }));

function planned(mistake, options = {}, seed = 1) {
  const { bin = "/usr/bin/python3" } = options;
  const args = [join(folder, "node.py"), mistake];
  const system = systemGivenBy({ path: bin, args });
  const usual = { bin, on: "sim", workload: "lin-kv", nodeCount: 2, rate: 10, timeLimit: 3 };
  const flags = { ...runFlagsOf({ ...usual, ...options }), args };
  const plan = planOf(flags, seed, new Date(0), simCapabilities(system), system);
  return { plan, subject: { system } };
}

function run(mistake, options = {}, seed = 1) {
  const { plan, subject } = planned(mistake, options, seed);
  return simulate(plan, { subject, nodesPath: join(logs, mistake) });
}

test("each node has its own loopback TCP", async () => {
  const { verdict } = await run("loopback");
  expect(verdict.valid, verdict.reason).toBe(true);
});

test("the check of determinism names the node, thread and call at which two runs differ", async () => {
  const { plan, subject } = planned("reads", { nodeCount: 1, timeLimit: 1 });
  let runs = 0;
  const changeAndSimulate = (it, options) => {
    writeFileSync(join(folder, "node.py.txt"), `${++runs}`);
    return simulate(it, options);
  };
  await expect(checkDeterminism(plan, changeAndSimulate, subject)).rejects.toThrow(
    /first had the call write in thread 2 \(hash \w+\) of n\d .* second had the call write in thread 2/,
  );
});

test("a correct program is valid under faults, and a seed repeats", async () => {
  const faults = ["partition", "pause", "kill", "terminate", "clock"];
  const options = { faults: faults.join(), faultInterval: 2, timeLimit: 20 };
  const { hash, history, verdict } = await run("none", options);
  expect(verdict.valid, verdict.reason).toBe(true);
  const installed = history.ops.map(faultRecord).filter((it) => it?.outcome === "installed");
  expect(new Set(installed.map(({ fault }) => fault))).toEqual(new Set(faults));
  expect(readFileSync(join(logs, "none/n1/stderr.log"), "utf8")).toContain("n1 is up\n");
  expect((await run("none", options)).hash).toBe(hash);
  expect((await run("none", {}, 1)).hash).not.toBe((await run("none", {}, 2)).hash);
});

test("a program whose nodes keep different values is invalid", async () => {
  expect((await run("splits", { keyCount: 1 })).verdict.valid).toBe(false);
});

test("an exit is reported with the node's last output", async () => {
  const { history } = await run("exits");
  expect(JSON.stringify(history.ops)).toMatch(
    /exited with status 1 unexpectedly when it first received.*unknown request/,
  );
});

test("a program that does not start gets the errors of the local driver", async () => {
  await expect(run("buffers")).rejects.toMatchObject({
    message: expect.stringContaining("did not respond to 'init' within 10000 ms"),
    hint: expect.stringContaining("stayed in a buffer"),
  });
  await expect(run("none", { bin: "./missing" })).rejects.toThrow("'./missing' does not exist");
  await expect(run("none", { bin: join(folder, "node.py") })).rejects.toThrow("is not executable");
});
