import { z } from "zod";
import { RELAY_COMMAND } from "../cluster/server/mock-relay.ts";
import type { Mock, MockResponse } from "../cluster/server/server.ts";
import { UsageError } from "../core/errors.ts";
import type { MockRequest } from "../core/history/mock-calls.ts";
import { MOCK_FAULTS, type MockFault } from "../core/history/notes.ts";
import { func, strictOptions } from "./strict-options.ts";

/** The options of {@link mockService}. */
export interface MockServiceOptions {
  /** The real host name, such as `api.stripe.com`. In the simulator, calls to it reach the mock, over `https:` too. */
  readonly host?: string | readonly string[];
  /** The header of the idempotency key. A call with a known key gets the first response again, and has no effect. */
  readonly idempotencyHeader?: string;
  /** Performs a call. A status of 400 or above refuses it. Default: the status 200, and `{}`. */
  readonly respond?: (request: MockRequest) => MockResponse | Promise<MockResponse>;
  /** The faults that the mock injects by itself. Default: all three. */
  readonly faults?: readonly MockFault[];
  /** The most faults for the calls of one task. Default: 2, so that ordinary retries get through. */
  readonly maxFaultsPerTask?: number;
}

const MOCK_PORT = 8_080;

const hostSchema = z
  .string()
  .regex(/^[a-z\d]([a-z\d.-]*[a-z\d])?$/i, "expected a host name such as api.stripe.com")
  .toLowerCase();

const optionsSchema = strictOptions({
  host: z.preprocess((it) => [it ?? []].flat(), z.array(hostSchema)).default([]),
  idempotencyHeader: z.string().min(1).toLowerCase().optional(),
  respond: func<Mock["respond"]>("() => ({ json: { id: 1 } })").optional(),
  faults: z.array(z.enum(MOCK_FAULTS)).default([...MOCK_FAULTS]),
  maxFaultsPerTask: z.number().int().nonnegative().default(2),
});

/**
 * A role that stands in for an outside HTTP service, such as a payment provider. It records each call in the history.
 * Like a real provider, it sometimes refuses a call, is slow, or performs the call and loses the response.
 * @throws UsageError for an invalid option.
 */
export function mockService(options: MockServiceOptions = {}): {
  readonly command: readonly string[];
  readonly port: number;
  readonly mock: Mock;
} {
  const parsed = optionsSchema.safeParse(options);
  if (!parsed.success) {
    const problems = parsed.error.issues.map(
      ({ message, path }) => `${path.join(".")}: ${message}`,
    );
    throw new UsageError(`Invalid options of mockService: ${problems.join("; ")}`, {
      hint: "docs/applications.md lists the options.",
    });
  }
  const { host: hosts, respond = () => ({}), ...others } = parsed.data;
  return { command: RELAY_COMMAND, port: MOCK_PORT, mock: { ...others, hosts, respond } };
}
