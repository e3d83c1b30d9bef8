import { createHash } from "node:crypto";
import { once } from "node:events";
import http from "node:http";
import http2 from "node:http2";
import { describe, expect, onTestFinished, test } from "vitest";
import { PORT, runPrograms } from "../testing/run-programs.ts";
import { connect } from "./connect.ts";

const LARGE = Buffer.from(Array.from({ length: 300_000 }, (_, at) => at % 251));
const VISIBLE = String.fromCharCode(...Array.from({ length: 94 }, (_, at) => 33 + at));
const digest = (data) => createHash("sha1").update(data).digest("hex");

async function listen(server) {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return new URL(`http://127.0.0.1:${server.address().port}`);
}

/** Resolves when the stream has closed. */
function outcomeOf(stream) {
  const outcome = { headers: null, trailers: null, error: null };
  const parts = [];
  return new Promise((resolve) =>
    stream
      .on("response", (it) => Object.assign(outcome, { headers: it }))
      .on("trailers", (it) => Object.assign(outcome, { trailers: it }))
      .on("error", ({ code }) => Object.assign(outcome, { error: code }))
      .on("data", (it) => parts.push(it))
      .on("close", () => resolve({ ...outcome, body: Buffer.concat(parts), code: stream.rstCode })),
  );
}

describe.each([
  ["Node.js's client", http2.connect],
  ["the simulator's client", connect],
])("%s, with a real server", (_, open) => {
  async function start(onStream, options = {}) {
    const server = http2.createServer(options).on("stream", (stream, headers) => {
      stream.on("error", () => {});
      onStream(stream, headers);
    });
    const session = open(await listen(server)).on("error", () => {});
    onTestFinished(() => session.destroy());
    return session;
  }

  test.each([{}, { settings: { initialWindowSize: 1_000 }, paddingStrategy: 1 }])(
    "streams more than a window each way, on concurrent streams, and gets trailers: %j",
    async (options) => {
      const session = await start((stream) => {
        stream.respond({}, { waitForTrailers: true });
        stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).pipe(stream);
      }, options);
      const post = () => outcomeOf(session.request({ ":method": "POST" }).end(LARGE));
      for (const { body, ...rest } of await Promise.all([post(), post()])) {
        expect(digest(body)).toBe(digest(LARGE));
        expect(rest).toMatchObject({ trailers: { "grpc-status": "0" }, error: null, code: 0 });
      }
    },
  );

  test("carries headers that are long, repeated, compressed and evicted from the table", async () => {
    const session = await start((stream, { a, b, long }) =>
      stream.respond({ ":status": 404, a, b, long, "set-cookie": ["x", "y"] }, { endStream: true }),
    );
    for (let at = 0; at < 94; at++) {
      // The server compresses a rare character only among common ones.
      const a = `${"e".repeat(100)}${VISIBLE[at]}`;
      const sent = { a, b: `b${at % 3}`, long: at === 1 ? "Z".repeat(20_000) : "-" };
      const { headers } = await outcomeOf(session.request(sent));
      expect(headers).toMatchObject({ ...sent, ":status": 404, "set-cookie": ["x", "y"] });
    }
  });

  test("holds back the server while the reader pauses", async () => {
    let isWritten = false;
    const session = await start((stream) => {
      stream.respond();
      stream.end(LARGE, () => {
        isWritten = true;
      });
    });
    const stream = session.request();
    await once(stream, "response");
    for (let trip = 0; trip < 20; trip++) await new Promise((resolve) => session.ping(resolve));
    expect(isWritten).toBe(false);
    expect(digest((await outcomeOf(stream)).body)).toBe(digest(LARGE));
  });

  test("keeps to the limit of streams, and finishes them before it closes", async () => {
    const session = await start((stream) => stream.end("ok"), {
      settings: { maxConcurrentStreams: 1 },
    });
    await once(session, "remoteSettings");
    const post = () => outcomeOf(session.request({ ":method": "POST" }).end("hi"));
    expect((await Promise.all([post(), post()])).map((it) => `${it.body}`)).toEqual(["ok", "ok"]);
    const last = session.request();
    await once(last, "response");
    const closed = once(session, "close");
    session.close();
    expect(`${(await outcomeOf(last)).body}`).toBe("ok");
    await closed;
  });

  test.each([
    ["a reset", (it) => it.close(7), { error: "ERR_HTTP2_STREAM_ERROR", code: 7 }],
    ["a cancellation", (it) => it.close(8), { error: null, code: 8 }],
    ["a GOAWAY", (it) => it.session.goaway(11), { error: "ERR_HTTP2_SESSION_ERROR" }],
  ])("reports %s", async (_, onStream, expected) => {
    expect(await outcomeOf((await start(onStream)).request())).toMatchObject(expected);
  });

  test("an aborted request cancels the server's stream", async () => {
    const aborter = new AbortController();
    let closed: Promise<number>;
    const session = await start((stream) => {
      closed = new Promise((resolve) => stream.on("close", () => resolve(stream.rstCode)));
      aborter.abort();
    });
    const { error } = await outcomeOf(session.request({}, { signal: aborter.signal }));
    expect([error, await closed]).toEqual(["ABORT_ERR", 8]);
  });

  test("fails on a server that speaks HTTP/1.1", async () => {
    const session = open(await listen(http.createServer()));
    expect((await once(session, "error"))[0].code).toBe("ERR_HTTP2_ERROR");
  });
});

/** Sends its settings, and then the status 200 and "hi" on the first stream. */
const SCRIPTED = `import net from "node:net";
  const frames = "000000040000000000" + "00000101040000000188" + "0000020001000000016869";
  net.createServer((socket) => {
    socket.on("data", (data) => console.log(data.toString("hex")));
    socket.once("data", () => setTimeout(() => socket.write(frames, "hex"), 5000));
  }).listen(${PORT});`;

test("a simulated client runs in virtual time, and repeats", async () => {
  const run = () =>
    runPrograms({
      files: { "main.mjs": SCRIPTED },
      async drive(_, wait) {
        await wait(1_000);
        const events = [];
        const stream = http2.connect(`http://n1:${PORT}`).request();
        stream.setTimeout(2_000, () => events.push("timeout"));
        const { body, headers } = await outcomeOf(stream);
        const refused = http2.connect("http://n1:1").on("error", ({ code }) => events.push(code));
        const { error } = await outcomeOf(refused.request());
        await wait(1);
        return [headers[":status"], `${body}`, error, ...events];
      },
    });
  const first = await run();
  expect(first.result).toEqual([200, "hi", "ERR_HTTP2_STREAM_CANCEL", "timeout", "ECONNREFUSED"]);
  expect(await run()).toEqual(first);
});
