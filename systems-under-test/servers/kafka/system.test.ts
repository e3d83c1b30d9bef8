import { expect, test } from "vitest";
import { kafka } from "./system.ts";

test.each([{ acks: "1" }, { "min-insync-replicas": "1" }, { "unclean-election": "true" }])(
  "Kafka claims nothing with %j",
  (settings) => expect(kafka.claimOf(settings).models).toBeNull(),
);

test("only an idempotent producer may retry without duplicates, and it needs acks=all", () => {
  expect(kafka.claimOf({}, "consumer-group").models).toContain("sequential");
  const { models } = kafka.claimOf({ idempotence: "false" }, "consumer-group");
  expect(models).toEqual(["no-lost-writes"]);
  expect(() => kafka.checkSettings({ acks: "1" })).not.toThrow();
  expect(() => kafka.checkSettings({ acks: "1", idempotence: "true" })).toThrow("needs acks=all");
});

test("version 2 of the transaction protocol needs Kafka 4", () => {
  const settings = { "transaction-protocol": "2" };
  expect(() => kafka.checkSettings(settings, "4.0.2")).not.toThrow();
  expect(() => kafka.checkSettings(settings, "3.9.2")).toThrow("needs Kafka 4");
});
