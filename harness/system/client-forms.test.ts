import { expect, test } from "vitest";
import { clientProgram } from "../cluster/server/client-program.ts";
import { httpClient } from "../cluster/server/http-client.ts";
import { additionsFor } from "./additions.ts";
import { defineSystem } from "./define-system.ts";
import { traitsOf } from "./node-traits.ts";

const METHODS = ["delete", "read", "readReplica", "scan", "write"];
const call = () => expect.unreachable("planning must not run a client's code");

class Base {
  constructor() {
    call();
  }
  read() {}
  write() {}
}
class Store extends Base {
  static async connect(endpoint) {
    return new Store(endpoint);
  }
  delete() {}
  scan() {}
  readReplica() {}
  close() {}
}
class WithFields extends Base {
  cas = 0;
  delete = () => {};
  scan = async () => {};
  readReplica = () => {};
}
const basics = () => ({ read: call, write: call });
function storeAt({ url }) {
  const options = { create: true, txn: call };
  return {
    ...basics(),
    url,
    // A comment, and then a method.
    async scan() {
      return { cas: call(options) };
    },
    delete: call,
    readReplica: call,
  };
}
const imported = { storeAt };
const Http = httpClient(Object.fromEntries(METHODS.map((name) => [name, call])));

/** Scans and audits follow from `clientMethods`. */
function testOf(client) {
  const system = defineSystem({ name: "kv", command: ["kv"], client });
  const methods = traitsOf(system).clientMethods.filter((it) => it !== "url");
  return { methods: methods.sort(), workloads: system.workloads, advice: additionsFor(system, 3) };
}

test.each(
  Object.entries({
    httpClient: Http,
    clientProgram: clientProgram({ command: ["client"], methods: METHODS }),
    "a class with fields": WithFields,
    "an object": {
      open: () => ({ read() {}, write() {}, delete() {}, scan() {}, readReplica() {} }),
    },
    "a function": { open: storeAt },
    "an imported function": { open: (endpoint) => imported.storeAt(endpoint) },
    "an instance": { open: (endpoint) => new Store(endpoint) },
    "an instance of httpClient": { open: (endpoint) => new Http(endpoint) },
    "a variable": {
      async open(endpoint) {
        const store = await Store.connect(endpoint);
        await store.read();
        return store;
      },
    },
    "listed methods": { open: call, methods: METHODS },
  }),
)("%s gets the same test as a class", (_, client) => {
  expect(testOf(client)).toEqual({ ...testOf(Store), methods: METHODS });
});

test("if the source does not show the methods, the advice is to list them", () => {
  const { advice, methods } = testOf({ open: (endpoint) => new Proxy(endpoint, {}) });
  expect(methods).toEqual(["cas", "read", "write"]);
  expect(advice[0]).toMatch(/^methods/);
  expect(advice.join()).not.toContain("the client method");
});
