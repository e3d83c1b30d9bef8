import { expect, test } from "vitest";
import { runPrograms } from "./testing/run-programs.ts";

test("Express and Fastify serve each other unchanged", async () => {
  const { result, lines } = await runPrograms({
    files: {
      "main.mjs": `
        import express from "express";
        import fastify from "fastify";
        if (process.env.NODE === "n1")
          express().use(express.json()).post("/:name", async ({ body, params }, response) =>
            response.json({ ...body, ...(await (await fetch("http://n2:8080/" + params.name)).json()) }),
          ).listen(8080);
        else await fastify({ logger: true }).get("/:name", async ({ params }) => params).listen({ host: "0.0.0.0", port: 8080 });`,
    },
    nodeCount: 2,
    async drive(_, wait) {
      await wait(100);
      const request = {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: '{"size":1}',
      };
      return (await fetch("http://n1:8080/box", request)).json();
    },
  });
  expect(result).toEqual({ size: 1, name: "box" });
  expect(lines.at(-1)).toMatch(/^n2 .*"time":17672256.*"hostname":"n2".*request completed/);
});

test("Yjs documents converge over compressed ws connections after a partition", async () => {
  const scenario = {
    files: {
      "main.mjs": `
        import { WebSocket, WebSocketServer } from "ws";
        import * as Y from "yjs";
        const { NODE } = process.env;
        const doc = new Y.Doc();
        new WebSocketServer({ port: 8080, perMessageDeflate: { threshold: 0 } })
          .on("connection", (socket) => socket.on("message", (update) => Y.applyUpdate(doc, update, "peer")));
        await new Promise((resolve) => setTimeout(resolve, 100));
        const peers = ["n1", "n2", "n3"].filter((name) => name !== NODE)
          .map((name) => new WebSocket("ws://" + name + ":8080", { perMessageDeflate: { threshold: 0 } }));
        doc.on("update", (update, origin) => origin === "peer" || peers.forEach((peer) => peer.send(update)));
        for (const ms of [1_000, 1_500]) setTimeout(() => doc.getText().insert(0, NODE[1]), ms);
        for (const ms of [1_900, 4_000]) setTimeout(() => console.log(ms, doc.getText().toString()), ms);`,
    },
    nodeCount: 3,
    async drive({ network }, wait) {
      await wait(800);
      await network.partition(new Map([["n1", new Set(["n2", "n3"])]]));
      await wait(1_500);
      await network.heal();
      await wait(3_000);
    },
  };
  const first = await runPrograms(scenario);
  expect(first.lines).toContain("n1 1900 11");
  const finals = first.lines
    .filter((line) => line.includes(" 4000 "))
    .map((line) => line.slice(-6));
  expect(finals).toEqual(Array(3).fill(finals[0]));
  expect([...finals[0]].toSorted().join("")).toBe("112233");
  expect(await runPrograms(scenario)).toEqual(first);
});
