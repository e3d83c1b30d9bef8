import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { connectDiskHelper, type DiskHelperClient } from "./disk-helper-client.ts";

it("matches replies to requests, in whatever order they come", async () => {
  const { client, requests, answer } = setUp();
  const opened = client.open("n1", 64);
  const freed = client.free("n2");
  expect(requests()).toEqual([
    { id: 1, op: "open", node: "n1", megabytes: 64 },
    { id: 2, op: "free", node: "n2" },
  ]);
  const space = { sizeBytes: 9, availableBytes: 7, ballastBytes: 0, refusal: null };
  answer({ id: 2, ok: true, result: space });
  answer({ id: 1, ok: true, result: { device: "/dev/loop3" } });
  expect(await opened).toBe("/dev/loop3");
  expect(await freed).toEqual(space);
});

it("reports the disk helper's error with the end of its stderr", async () => {
  const { client, errors, answer } = setUp();
  const filled = client.fill("n1");
  errors.write("loop: something is wrong\n");
  await new Promise(setImmediate);
  answer({ id: 1, ok: false, error: "mount: permission denied" });
  await expect(filled).rejects.toThrow(
    /reported an error: mount: permission denied\.\nThe end of its stderr:\nloop: something is wrong/,
  );
});

it.each([
  { what: "not JSON", line: "Segmentation fault", error: /violated the protocol: Segm/ },
  {
    what: "an unknown request",
    line: '{"id":null,"ok":false,"error":"unknown op"}',
    error: /violated the protocol: unknown op/,
  },
  {
    what: "a malformed result",
    line: '{"id":1,"ok":true,"result":{}}',
    error: /malformed response/,
  },
])("rejects on a bad response: $what", async ({ line, error }) => {
  const { client, output } = setUp();
  const freed = client.free("n1");
  output.write(`${line}\n`);
  await expect(freed).rejects.toThrow(error);
});

it("rejects all requests once the disk helper has exited", async () => {
  const { client, output } = setUp();
  const freed = client.free("n1");
  output.end();
  await expect(freed).rejects.toThrow("The disk helper exited.");
  await expect(client.setClock("n1", "+0")).rejects.toThrow("The disk helper exited.");
});

interface Fixture {
  readonly client: DiskHelperClient;
  readonly output: PassThrough;
  readonly errors: PassThrough;
  requests(): readonly unknown[];
  answer(reply: unknown): void;
}

function setUp(): Fixture {
  const [input, output, errors] = [new PassThrough(), new PassThrough(), new PassThrough()];
  return {
    client: connectDiskHelper({ input, output, errors }),
    output,
    errors,
    requests: () =>
      String(input.read())
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line)),
    answer: (reply) => output.write(`${JSON.stringify(reply)}\n`),
  };
}
