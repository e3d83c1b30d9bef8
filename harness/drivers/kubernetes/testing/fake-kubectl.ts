import { EventEmitter } from "node:events";
import { PassThrough } from "node:stream";
import { type Kubectl, KubectlError } from "../kubectl.ts";

export interface FakeRequest {
  readonly verb: string;
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
  readonly body: unknown;
}

/** A kubectl whose raw requests `respond` answers. A string is the reason of a failure, such as `NotFound`. */
export function fakeKubectl(respond: (request: FakeRequest) => object | string) {
  const requests: FakeRequest[] = [];
  const watches: {
    readonly request: FakeRequest;
    emit(event: object | string): void;
    end(): void;
  }[] = [];
  const requestOf = ([verb = "", , url = ""]: readonly string[], input = ""): FakeRequest => {
    const { pathname, searchParams } = new URL(url, "http://api");
    const body = input === "" ? null : JSON.parse(input);
    return { verb, path: pathname, query: Object.fromEntries(searchParams), body };
  };
  const kubectl: Kubectl = {
    context: "fake",
    async run(args, input) {
      requests.push(requestOf(args, input));
      const response = respond(requestOf(args, input));
      if (typeof response === "object") return JSON.stringify(response);
      throw new KubectlError("fake", args, `Error from server (${response}): refused`);
    },
    spawn(args) {
      const [stdout, stderr] = [new PassThrough(), new PassThrough()];
      const child = new EventEmitter();
      const end = () => void setImmediate(() => child.emit("close"));
      const emit = (event: object | string) =>
        void stdout.write(typeof event === "string" ? event : `${JSON.stringify(event)}\n`);
      watches.push({ request: requestOf(args), emit, end });
      const process = Object.assign(child, { stdout, stderr, kill: end });
      return process as unknown as ReturnType<Kubectl["spawn"]>;
    },
  };
  return { kubectl, requests, watches };
}

/** A running pod, as the API server sends it. */
export function fakePod(name: string, { metadata = {}, spec = {}, status = {} } = {}) {
  return {
    metadata: { name, namespace: "shop", uid: `uid-${name}`, resourceVersion: "1", ...metadata },
    spec: { containers: [{ name: "app" }], ...spec },
    status: { phase: "Running", podIPs: [{ ip: "10.0.0.1" }], ...status },
  };
}

export function fakeList(items: readonly object[], metadata: object = {}) {
  return { metadata: { resourceVersion: "1", ...metadata }, items };
}
