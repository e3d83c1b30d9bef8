import { expect, it } from "vitest";
import { HarnessError } from "../../core/errors.ts";
import { dockerRequest, statusOf } from "./docker-request.ts";

it("returns the daemon's response", async () => {
  expect(await dockerRequest("list", Promise.resolve(7))).toBe(7);
});

it("times out", async () => {
  const error = await failureOf(dockerRequest("start x", new Promise(() => {}), 20));
  expect(error.message).toContain("did not respond within 20 ms to a request to start x");
  expect(error.hint).toContain("faultline heal");
});

it.each([
  ["No such image: a:b", "faultline doctor --fix"],
  ["write /x: no space left on device", "docker system prune"],
  ["Bind for 127.0.0.1:1 failed: port is already allocated", "Try again"],
  [
    "Mounts denied: \nThe path /usr/local/lib/node_modules is not shared from the host",
    "in your project",
  ],
  ["something else", "faultline heal"],
])("turns the refusal '%s' into an error with a hint", async (printed, hint) => {
  const refusal = Object.assign(new Error(printed), { statusCode: 404 });
  const error = await failureOf(dockerRequest("do it", Promise.reject(refusal)));
  expect(error.message).toContain(printed);
  expect(error.hint).toContain(hint);
  expect(statusOf(error)).toBe(404);
});

it("distinguishes an unreachable daemon from one that refuses", async () => {
  const lost = Object.assign(new Error("connect ECONNREFUSED"), { code: "ECONNREFUSED" });
  const error = await failureOf(dockerRequest("do it", Promise.reject(lost)));
  expect(error.message).toContain("is unreachable");
  expect(statusOf(error)).toBeNull();
});

async function failureOf(work: Promise<unknown>): Promise<HarnessError> {
  const thrown = await work.catch((reason: unknown) => reason);
  if (!(thrown instanceof HarnessError)) throw new Error(`no HarnessError: ${thrown}`);
  return thrown;
}
