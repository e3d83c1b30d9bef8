import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { defineSystem, withCluster } from "../../api/index.ts";
import { folderWith } from "../template/testing/project.ts";

// Each program fails only in its first start, and its `sometimes` holds only in its second.
const GO = `package main
import ("net"; "os"; "github.com/antithesishq/antithesis-sdk-go/assert")
func main() {
  again := os.Mkdir(os.Args[1], 0o755) != nil
  assert.Always(again, "has data", map[string]any{"n": 1})
  assert.Sometimes(again, "restarts", nil)
  assert.Sometimes(false, "never", nil)
  server, _ := net.Listen("tcp", ":"+os.Getenv("PORT"))
  for { server.Accept() }
}`;
const PYTHON = `import os, socket, sys
from antithesis.assertions import always, sometimes
again = os.path.exists(sys.argv[1])
os.makedirs(sys.argv[1], exist_ok=True)
always(again, "has data", {"n": 1, "mean": float("nan")})
sometimes(again, "restarts", {})
sometimes(False, "never", {})
server = socket.create_server(("", int(os.environ["PORT"])))
while True: server.accept()`;

async function expectFailureAcrossKill(folder, on, program) {
  const command = ({ dataFolder }) => [...program, `${dataFolder}/started`];
  const defined = defineSystem({ name: "app", count: 1, command, sharesNetwork: true });
  const system = { ...defined, nodes: { ...defined.nodes, folder } };
  const { verdict } = await withCluster({ system, seed: 1, on, out: join(folder, "out") }, (it) =>
    it.kill("n1"),
  );
  expect(verdict.assertions).toEqual({ held: ["has data", "restarts"], neverHeld: ["never"] });
  expect(verdict.checkers.invariants.findings).toMatchObject([
    {
      anomaly: "has data",
      message: expect.stringMatching(/on n1 at .*main\.\w+:5 with \{"n":1[,}]/),
    },
  ]);
}

test("a Go SDK that truncates its file, in a container", { timeout: 180_000 }, async () => {
  const cwd = folderWith({
    "main.go": GO,
    "go.mod": "module app\ngo 1.19\nrequire github.com/antithesishq/antithesis-sdk-go v0.4.3",
  });
  await execa("go", ["build", "-mod=mod", "-tags=netgo"], { cwd });
  await expectFailureAcrossKill(cwd, "docker", ["./app"]);
});

test("the Python SDK, in a process", { timeout: 180_000 }, async () => {
  const cwd = folderWith({ "main.py": PYTHON });
  await execa("pip3", ["install", "--target", ".", "antithesis==0.4.0"], { cwd });
  await expectFailureAcrossKill(cwd, "local", ["python3", "main.py"]);
});
