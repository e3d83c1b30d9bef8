import { z } from "zod";
import { anyValue } from "../../harness/checkers/parse-value.ts";
import type { Client } from "../../harness/client/client.ts";
import type { LeaderSeekerOptions } from "../../harness/client/leader-seeker.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import type { Json, JsonObject } from "../../harness/core/values/json.ts";
import { orEmpty } from "../or-empty.ts";
import { Routes } from "../routes.ts";

const receiveOk = z.object({
  type: z.literal("receive_ok"),
  delivery: z
    .object({
      job: anyValue,
      receipt: anyValue,
      visibility_ms: z.number(),
      max_deliveries: z.number(),
    })
    .nullable(),
});
const jobsSchema = orEmpty(z.array(anyValue), []);
const listOk = z.object({
  type: z.literal("list_ok"),
  visible: jobsSchema,
  in_flight: jobsSchema,
  dead: jobsSchema,
});
const PLAIN_OK = {
  submit: z.object({ type: z.literal("submit_ok") }),
  ack: z.object({ type: z.literal("ack_ok") }),
  nack: z.object({ type: z.literal("nack_ok") }),
};

/** A producer and a worker. `ack` and `nack` settle the job that the client's previous operation received. */
export function openJobsClient(options: LeaderSeekerOptions): Client {
  const routes = new Routes(options);
  let held: { readonly key: Json; readonly receipt: Json; readonly job: Json } | null = null;

  async function call<Reply>(
    type: string,
    fields: JsonObject,
    schema: z.ZodType<Reply>,
    resultOf: (reply: Reply) => Json,
  ): Promise<Completion> {
    const response = await routes.call("leader", { ...fields, type }, schema, type !== "list");
    if ("failure" in response) return response.failure;
    return { type: "ok", value: resultOf(response.reply), node: response.node };
  }

  return {
    async invoke({ f, key = null, value }: Invocation) {
      const previous = held;
      held = null;
      switch (f) {
        case "submit":
          return call(f, { key, job: value }, PLAIN_OK.submit, () => value);
        case "receive":
          return call(f, { key }, receiveOk, ({ delivery }) => {
            if (delivery === null) return null;
            const { job, max_deliveries: maxDeliveries, receipt, visibility_ms } = delivery;
            held = { key, receipt, job };
            return { job, visibilityMs: visibility_ms, maxDeliveries };
          });
        case "ack":
        case "nack": {
          if (previous === null) return { type: "fail", error: "no-job" };
          const { job, ...fields } = previous;
          return call<unknown>(f, fields, PLAIN_OK[f], () => job);
        }
        case "list":
          return call(f, { key }, listOk, ({ dead, in_flight: inFlight, visible }) => ({
            visible,
            inFlight,
            dead,
          }));
        default:
          throw new UsageError(`The jobs workload does not know the operation '${f}'`);
      }
    },
    close: () => options.session.close(),
  };
}
