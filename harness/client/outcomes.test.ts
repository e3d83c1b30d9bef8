import { expect, test } from "vitest";
import type { Body } from "../node/message.ts";
import { CallTimeout, NodeUnreachable } from "./client.ts";
import {
  completionOfErrorReply,
  completionOfThrown,
  ERROR_CODES,
  errorMeaning,
  needsBackOff,
} from "./outcomes.ts";

const errorReply = (code: number, text?: string): Body =>
  text === undefined ? { type: "error", code } : { type: "error", code, text };

test("tutorial: a definite error completes as fail, an indefinite error as info", () => {
  expect(completionOfErrorReply(errorReply(11, "no leader"), true)).toEqual({
    type: "fail",
    error: ["temporarily-unavailable", "no leader"],
  });
  expect(completionOfErrorReply(errorReply(13), true)).toEqual({ type: "info", error: "crash" });
});

test.each(ERROR_CODES)("error $code $name: definite $definite", ({ code, definite }) => {
  expect(completionOfErrorReply(errorReply(code), true).type).toBe(definite ? "fail" : "info");
  expect(completionOfErrorReply(errorReply(code), false).type).toBe("fail");
});

test("an unknown error code is indefinite", () => {
  expect(errorMeaning(1234)).toMatchObject({ definite: false });
  expect(errorMeaning("eleven")).toMatchObject({ definite: false });
  expect(errorMeaning(undefined)).toMatchObject({ definite: false });
});

test("an unsent request fails; a timeout is info for a write and fail for a read", () => {
  const timeout = new CallTimeout("n1", "write", 1_000);
  expect(completionOfThrown(timeout, true)).toEqual({ type: "info", error: "timeout" });
  expect(completionOfThrown(timeout, false)).toEqual({ type: "fail", error: "timeout" });
  const unreachable = new NodeUnreachable("n1", "it is down");
  expect(completionOfThrown(unreachable, true)).toEqual({ type: "fail", error: "unreachable" });
});

test("an unexpected error is rethrown", () => {
  expect(() => completionOfThrown(new Error("bug"), true)).toThrow("bug");
});

test("an unavailable or unreachable node counts as not served, but a negative response counts as served", () => {
  const refused = completionOfErrorReply(errorReply(11, "no leader"), true);
  const unreachable = completionOfThrown(new NodeUnreachable("n1", "it is down"), true);
  const failedCas = completionOfErrorReply(errorReply(22, "it is 3"), true);
  const timedOut = completionOfThrown(new CallTimeout("n1", "read", 1_000), false);
  expect([refused, unreachable, failedCas, timedOut].map(needsBackOff)).toEqual([
    true,
    true,
    false,
    false,
  ]);
  expect(needsBackOff({ type: "ok" })).toBe(false);
});
