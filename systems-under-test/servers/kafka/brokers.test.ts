import { expect, test } from "vitest";
import { BrokerError, Brokers } from "./brokers.ts";

test.each([
  [["NOT_ENOUGH_REPLICAS", "NOT_ENOUGH_REPLICAS"], true],
  [["REQUEST_TIMED_OUT", "NOT_ENOUGH_REPLICAS"], false],
  [["NOT_LEADER_OR_FOLLOWER"], false],
  [["NOT_ENOUGH_REPLICAS_AFTER_APPEND"], false],
])("attempts that fail with %j are a definite failure: %s", async (codes, definite) => {
  const brokers = new Brokers({ nodes: [] });
  const remaining = [...codes];
  brokers.send = async () => {
    throw new BrokerError({ apiId: remaining.shift(), canRetry: remaining.length > 0 });
  };
  await expect(brokers.sendWithRetries(["home"])).rejects.toMatchObject({ definite });
});
