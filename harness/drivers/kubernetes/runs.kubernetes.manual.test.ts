import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { execa } from "execa";
import { describe, expect, test } from "vitest";
import { retryOnUnknown } from "../../cli/testing/retry-on-unknown.ts";
import { compiledEntry, packageRoot } from "../../node/compiled-entry.ts";
import { deployKv } from "./testing/kv-workload.ts";
import { useSealedCluster } from "./testing/use-sealed-cluster.ts";

const sealed = useSealedCluster();
const cwd = mkdtempSync(path.join(tmpdir(), "faultline-kubernetes-"));
const LONG = { timeout: 900_000 };

function faultline(command: string, env = {}) {
  const args = [compiledEntry("harness/cli/main.js"), ...command.split(" ")];
  return execa(process.execPath, args, { cwd, env, reject: false });
}

const kubectl = (command: string) => sealed().kubectl(command.split(" "));

async function expectValid(command: string, faults: readonly string[]) {
  const run = () => faultline(`${command} --faults ${faults} --json`);
  const { exitCode, stderr, stdout } = await retryOnUnknown(path.join(cwd, "results"), run);
  expect(exitCode, `${stderr}\n${stdout.slice(0, 1_000)}`).toBe(0);
  const { nemesis } = JSON.parse(stdout);
  for (const fault of faults) {
    expect(nemesis[fault].verified, fault).toBeGreaterThan(0);
    expect(nemesis[fault].failed, fault).toBe(0);
  }
}

describe("--on kubernetes, with only the shipped ClusterRole", LONG, () => {
  const on = "--on kubernetes --context tester --node-count 3";

  test("needs a context and permissions", async () => {
    expect(await faultline("run raft-kv --on kubernetes")).toMatchObject({ exitCode: 254 });
    expect((await faultline(`run raft-kv ${on}`)).stderr).toContain("create namespaces");
    await kubectl(`apply -f ${packageRoot()}/docs/kubernetes-cluster-role.yaml`);
    await kubectl("create clusterrolebinding faultline --clusterrole=faultline --user=tester");
    expect(await faultline(`run raft-kv ${on} --dry-run`)).toMatchObject({ exitCode: 0 });
    expect(await kubectl("get namespaces -o name")).not.toContain("faultline");
  });

  test("raft-kv is valid, with every fault verified", () =>
    expectValid(`run raft-kv ${on} --time-limit 60 --fault-interval 8`, [
      "partition",
      "packet",
      "kill",
      "terminate",
      "pause",
    ]));

  test("finds a planted bug", async () => {
    const command = `run raft-kv ${on} --bug stale-read --faults partition --test-count 10`;
    expect(await faultline(command)).toMatchObject({ exitCode: 1 });
  });

  test("a suite runs its jobs in the cluster", async () => {
    const axes = {
      system: ["raft-kv"],
      workload: ["register"],
      faults: ["partition"],
      driver: ["kubernetes"],
      nodeCount: [3],
    };
    const pods = { budget: 600, axes, run: { timeLimit: 20 }, kubernetes: { context: "tester" } };
    writeFileSync(
      path.join(cwd, "faultline.config.ts"),
      `export default ${JSON.stringify({ suites: { pods } })};`,
    );
    const { exitCode, stderr, stdout } = await retryOnUnknown(path.join(cwd, "results"), () =>
      faultline("suite run pods"),
    );
    expect(exitCode, `${stderr}\n${stdout}`).toBe(0);
    expect(stderr + stdout).toContain("raft-kv/register/partition/kubernetes/3n");
  });

  test("runs etcd", async () => {
    const { stdout } = await faultline(`run etcd ${on} --dry-run`);
    await sealed().load(...(stdout.match(/faultline-server:\w+/g) ?? []));
    await expectValid(`run etcd ${on} --time-limit 60`, ["partition", "kill"]);
  });

  test("heal deletes the namespace of a killed run, and no other", async () => {
    await kubectl("create namespace faultline-mine");
    const run = faultline(`run raft-kv ${on} --time-limit 600`);
    const pods = () => kubectl("get pods -A --field-selector=status.phase=Running -o name");
    await expect.poll(pods, { interval: 1_000 }).toBe("");
    await expect.poll(pods, { interval: 1_000 }).toContain("n3");
    const heal = async () => JSON.parse((await faultline("heal --context tester --json")).stdout);
    const { spared } = await heal();
    expect(spared).toHaveLength(1);
    run.kill("SIGKILL");
    await run;
    expect(await heal()).toMatchObject({ namespaces: spared, spared: [] });
    await kubectl("delete clusterrolebinding faultline");
  });
});

describe("an existing StatefulSet, with only the shipped Role", LONG, () => {
  const inPod = (command: string) => kubectl(`-n buggy exec kv-1 -c kv -- ${command}`);
  /** Whether the follower can write through the primary. */
  const isConnected = () =>
    inPod(
      `node -e fetch("http://127.0.0.1:8080",{method:"POST",body:'{"f":"write","key":"probe"}'}).then(r=>console.log(r.ok))`,
    );

  test("names the missing permissions", async () => {
    const system = (namespace: string) => `{
      existing: { kubernetes: { context: "tester", namespace: "${namespace}", roles: { kv: "app=kv" } } },
      roles: { kv: { port: 8080, readyTimeout: 30, client: Client } },
      workloads: ["register"],
    }`;
    const config = `
      const run = Date.now();
      class Client {
        constructor({ url }) { this.url = url; }
        async call(f, key, value, from) {
          const body = JSON.stringify({ f, key: run + key, value, from });
          return (await fetch(this.url, { method: "POST", body })).json();
        }
        read(key) { return this.call("read", key); }
        write(key, value) { return this.call("write", key, value); }
        async cas(key, from, to) { return (await this.call("cas", key, to, from)) === to; }
      }
      export default { systems: { buggy: ${system("buggy")}, correct: ${system("correct")} } };`;
    writeFileSync(path.join(cwd, "faultline.config.ts"), config);
    await deployKv(sealed(), { namespace: "buggy", replicas: 2, hasBug: true });
    await deployKv(sealed(), {
      namespace: "correct",
      replicas: 3,
      hasBug: false,
      service: "10.92.0.10",
      memoryLimit: "200Mi",
    });
    expect((await faultline("run buggy")).stderr).toContain("update pods/ephemeralcontainers");
    for (const namespace of ["buggy", "correct"]) {
      await kubectl(`-n ${namespace} apply -f ${packageRoot()}/docs/kubernetes-role.yaml`);
      await kubectl(`-n ${namespace} create rolebinding faultline --role=faultline --user=tester`);
    }
    expect((await faultline("run buggy --dry-run")).stdout).toContain("kv-0 (kv1), kv-1 (kv2)");
    expect(await kubectl("-n buggy get pods -o json")).not.toContain("ephemeralContainers");
  });

  test("--dry-run names Services and memory limits, and tests Pod Security admission", async () => {
    const { stdout } = await faultline("run correct --dry-run");
    expect(stdout).toMatch(/kv-0 \(200Mi\).*all, primary/s);
    await kubectl("label namespace correct pod-security.kubernetes.io/enforce=baseline");
    const { exitCode, stderr } = await faultline("run correct --dry-run");
    await kubectl("label namespace correct pod-security.kubernetes.io/enforce-");
    expect([exitCode, stderr]).toEqual([255, expect.stringContaining("violates PodSecurity")]);
  });

  test("heal says when there is nothing to remove", async () => {
    const { stdout } = await faultline("heal --context tester --namespace correct");
    expect(stdout).toBe("No crashed run has left anything to remove.");
  });

  test("a correct one is valid while its pods are replaced", () =>
    expectValid("run correct --time-limit 60 --fault-interval 10", [
      "partition",
      "packet",
      "kill",
    ]));

  test("a pod that runs out of the memory that it shares with the agent ends the run", async () => {
    const run = faultline("run correct --faults none --time-limit 30");
    let progress = "";
    run.stderr.on("data", (chunk) => (progress += chunk));
    await expect.poll(() => progress, { timeout: 120_000 }).toMatch(/ s +running /);
    const grow = { method: "POST", body: '{"f":"grow"}' };
    await kubectl(
      `-n correct exec kv-2 -c kv -- node -e fetch("http://127.0.0.1:8080",${JSON.stringify(grow)})`,
    ).catch(() => {});
    const { exitCode, stderr, stdout } = await run;
    expect([exitCode, stderr + stdout]).toEqual([
      255,
      expect.stringContaining("ran out of memory"),
    ]);
  });

  test("an image for another architecture is named as the cause", async () => {
    // The bytes at offset 18 of an ELF file name its machine. No emulator handles 0xffff.
    const corrupt = `RUN cp /bin/dash /tmp/sh && printf '\\377\\377' | dd of=/tmp/sh bs=1 seek=18 conv=notrunc && mv /tmp/sh /bin/sh`;
    const image = "faultline-test-foreign:latest";
    await execa("docker", ["build", "--network=none", "-t", image, "-"], {
      input: `FROM ${sealed().image}\n${corrupt}`,
    });
    await sealed()
      .load(image)
      .finally(() => execa("docker", ["rmi", image]));
    const { stderr } = await faultline("run correct", { FAULTLINE_IMAGE: image });
    expect(stderr).toContain("another CPU architecture");
  });

  test("a stale read is found", async () => {
    expect(await faultline("run buggy --faults partition --test-count 5")).toMatchObject({
      exitCode: 1,
    });
  });

  // SIGSTOP closes no connection, like the loss of the controller's machine.
  test.each(["SIGKILL", "SIGSTOP"] as const)(
    "traffic flows again after %s of the controller",
    async (signal) => {
      const faults = "partition:target=kv1:duration=500s --fault-interval 1";
      const run = faultline(`run buggy --time-limit 600 --faults ${faults}`);
      try {
        await expect.poll(isConnected, { timeout: 120_000 }).toBe("false");
        await expect.poll(isConnected).toBe("false");
        run.kill(signal);
        const startMs = performance.now();
        await expect.poll(isConnected).toBe("true");
        console.log(`${signal}: ${Math.round(performance.now() - startMs)} ms`);
      } finally {
        run.kill("SIGKILL");
      }
    },
  );

  test("heal --all ends the partition of a run in progress", async () => {
    const faults = "partition:target=kv1:duration=500s --fault-interval 1";
    const run = faultline(`run buggy --time-limit 600 --faults ${faults}`);
    await expect.poll(isConnected, { timeout: 120_000 }).toBe("false");
    const heal = async (flags: string) =>
      JSON.parse((await faultline(`heal --context tester --namespace buggy ${flags}`)).stdout);
    expect(await heal("--json")).toMatchObject({ pods: [], spared: ["kv-0", "kv-1"] });
    expect(await heal("--json --all")).toMatchObject({ pods: ["kv-0", "kv-1"], problems: [] });
    await expect.poll(isConnected).toBe("true");
    // The run first waits to see whether the pod is being deleted.
    const history = () => readFileSync(path.join(cwd, "results/latest/history.jsonl"), "utf8");
    await expect.poll(() => history().includes("lost its agent")).toBe(true);
    run.kill("SIGINT");
    expect((await run).stderr).toContain("lost its agent");
  });
});
