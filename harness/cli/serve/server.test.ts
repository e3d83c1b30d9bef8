import { rmSync, utimesSync } from "node:fs";
import { get } from "node:http";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { startServer } from "./server.ts";
import { linesOf, plan, serveRuns } from "./testing/served-runs.ts";

let runs: Awaited<ReturnType<typeof serveRuns>>;
beforeAll(async () => {
  runs = await serveRuns();
});
afterAll(() => runs.close());

/** Sends a raw request, because `fetch` normalizes the path and the Host header. */
function request(
  path: string,
  host = "localhost",
): Promise<{ status: number; type: string; body: string }> {
  return new Promise((resolve, reject) => {
    get(runs.url, { path, headers: { host } }, (response) => {
      let body = "";
      response.on("data", (part) => {
        body += part;
      });
      response.on("end", () =>
        resolve({
          status: response.statusCode ?? 0,
          body,
          type: String(response.headers["content-type"]),
        }),
      );
    }).on("error", reject);
  });
}

describe("the results server", () => {
  it("lists runs and serves their files", async () => {
    const list = await request("/");
    expect(list.body).toContain("Key &lt;b>k&lt;/b> is not linearizable.");
    expect((await request("/raft-kv-register/done-1/report.html")).type).toContain("text/html");
    expect((await request("/raft-kv-register/done-1/plan.json")).body).toBe(JSON.stringify(plan));
  });

  it("serves files written by nodes as plain text, regardless of their name", async () => {
    const { type } = await request("/raft-kv-register/done-1/nodes/n1/report.html");
    expect(type).toContain("text/plain");
  });

  it("shows that an abandoned run has stopped, why, and how to check it", async () => {
    runs.addRun("dead", { "history.jsonl": linesOf(0, 400) });
    const folder = join(runs.results, "raft-kv-register", "dead");
    for (const file of ["history.jsonl", "plan.json", "nodes"])
      utimesSync(join(folder, file), new Date(0), new Date(0));
    const { body } = await request("/raft-kv-register/dead/live");
    rmSync(folder, { recursive: true });
    expect(body).toContain("<title>STOPPED");
    expect(body).toMatch(/crashed or was killed during the run: the history ends at/);
    expect(body).toMatch(/faultline check [^<]*raft-kv-register\/dead</);
    expect(body).not.toContain("data-live");
  });

  it("serves nothing outside the results folder, and rejects other host names", async () => {
    for (const path of [
      "/../outside.txt",
      "/%2e%2e/outside.txt",
      "/raft-kv-register/link.txt",
      "/%",
      "/x",
    ])
      expect((await request(path)).status, path).toBe(404);
    expect((await request("/", "evil.example")).status).toBe(403);
  });

  it("says which port is taken", async () => {
    const port = Number(new URL(runs.url).port);
    await expect(startServer({ results: runs.results, host: "127.0.0.1", port })).rejects.toThrow(
      /Cannot listen on 127.0.0.1:\d+: .*EADDRINUSE/,
    );
  });
});
