import { AsyncLocalStorage } from "node:async_hooks";
import { Socket } from "node:net";
import { z } from "zod";

export const LOOPBACK = "127.0.0.1";

/** For each `host:port`, the loopback port to connect to instead. */
export type Redirects = ReadonlyMap<string, number>;

const current = new AsyncLocalStorage<Redirects>();
const destinationSchema = z.looseObject({ host: z.string().nullish(), port: z.coerce.number() });
let isPatched = false;

/**
 * Redirects the TCP connections that `work` and its callbacks open. Libraries that discover nodes dial the addresses that
 * the nodes advertise, and TLS, HTTP and `fetch` all dial with `Socket.connect`. Probes and other runs are not affected.
 */
export function withRedirects<T>(redirects: Redirects, work: () => T): T {
  if (!isPatched) {
    const { connect } = Socket.prototype;
    Socket.prototype.connect = function (this: Socket, ...given: unknown[]) {
      return Reflect.apply(connect, this, redirected(given) ?? given);
    };
    isPatched = true;
  }
  return current.run(redirects, work);
}

/** Node.js slows down every promise of the process until then. No client may use a proxy meanwhile. */
export function endRedirects(): void {
  current.disable();
}

function redirected(given: readonly unknown[]): readonly unknown[] | null {
  const redirects = current.getStore();
  if (redirects === undefined) return null;
  // `net.connect` passes its arguments as one array.
  const [first, ...others] = given.flat();
  const host = others.find((it) => typeof it === "string");
  const { data } = destinationSchema.safeParse(
    typeof first === "object" ? first : { host, port: first },
  );
  const dialed = !data?.host || data.host === "localhost" ? LOOPBACK : data.host;
  const port = redirects.get(`${dialed}:${data?.port}`);
  if (port === undefined) return null;
  return [{ ...data, host: LOOPBACK, port }, ...others.filter((it) => typeof it === "function")];
}
