import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { execa } from "execa";
import { messageOf } from "../../../core/errors.ts";
import { connectDaemon } from "../../docker/daemon.ts";
import { buildImage } from "../../docker/images/build-image.ts";
import { ensureImages } from "../../docker/images/images.ts";
import {
  clusterFiles,
  NODE_ADDRESS,
  PAUSE_IMAGE,
  POD_NETWORK,
  SERVICE_NETWORK,
} from "./cluster-files.ts";
import { KUBERNETES_BIN } from "./programs.ts";

/** A Kubernetes cluster of one machine, with the contexts `admin` and `tester`. It has kube-proxy, but no DNS. */
export interface SealedCluster {
  /** With these variables, `kubectl` reaches this cluster and no other. */
  readonly env: Readonly<Record<string, string>>;
  /** Faultline's image, which the cluster already has. */
  readonly image: string;
  /** Runs kubectl as `admin`, and resolves to its output. */
  kubectl(args: readonly string[], input?: string): Promise<string>;
  /** Copies images from the Docker daemon into the cluster. */
  load(...images: readonly string[]): Promise<void>;
  stop(): Promise<void>;
}

const START_TIMEOUT_MS = 180_000;
/** The kubelet refuses to start with other values. It reads these from files that hide the machine's own settings. */
const KERNEL_SETTINGS = {
  "kernel/panic": 10,
  "kernel/panic_on_oops": 1,
  "kernel/keys/root_maxbytes": 25_000_000,
  "kernel/keys/root_maxkeys": 1_000_000,
  "vm/overcommit_memory": 1,
  "vm/panic_on_oom": 0,
};
const CONTROLLERS =
  "namespace,serviceaccount,root-ca-cert-publisher,statefulset,deployment,replicaset,endpointslice";

/**
 * Starts a cluster in its own network, mount and PID namespaces. It has no route out and shares no socket or folder
 * with the Docker daemon. Its first process is a shell that reads from this process, so the cluster ends with it.
 */
export async function startSealedCluster(): Promise<SealedCluster> {
  const folder = fs.mkdtempSync(path.join(tmpdir(), "k8s-"));
  const unshare = ["--net", "--mount", "--pid", "--mount-proc", "--kill-child", "bash", "-es"];
  const shell = spawn("unshare", unshare, { cwd: folder, stdio: ["pipe", "ignore", "inherit"] });
  const exited = once(shell, "exit");
  shell.stdin.on("error", () => {});
  const send = (...lines: readonly string[]) => shell.stdin.write(`${lines.join("\n")}\n`);
  const daemon = (program: string, ...flags: readonly string[]) =>
    send(`${program} ${flags.join(" ")} </dev/null >${program}.log 2>&1 &`);
  const env = {
    KUBECONFIG: path.join(folder, "kubeconfig"),
    KUBECACHEDIR: path.join(folder, "cache"),
    PATH: `${path.join(folder, "bin")}${path.delimiter}${process.env.PATH}`,
  };
  const kubectl: SealedCluster["kubectl"] = async (args, input = "") =>
    (await execa(path.join(folder, "bin/kubectl"), ["--context=admin", ...args], { env, input }))
      .stdout;
  const load: SealedCluster["load"] = async (...images) => {
    const socket = path.join(folder, "containerd.sock");
    await execa("docker", ["save", ...images], { buffer: { stdout: false } }).pipe("ctr", [
      `--address=${socket}`,
      ..."--namespace=k8s.io images import -".split(" "),
    ]);
  };
  const stop = async (): Promise<void> => {
    const tasks = `/proc/${shell.pid}/root/run/containerd/io.containerd.runtime.v2.task/k8s.io`;
    const containers = fs.existsSync(tasks) ? fs.readdirSync(tasks) : [];
    shell.stdin.end();
    await exited;
    removeCgroups(containers);
    fs.rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  const until = async (work: () => Promise<unknown>): Promise<void> => {
    for (const deadlineMs = performance.now() + START_TIMEOUT_MS; ; await sleep(500)) {
      const problem = await work().then(() => null, messageOf);
      if (problem === null) return;
      if (shell.exitCode !== null || performance.now() > deadlineMs)
        throw new Error(`The test cluster did not start: ${problem}\n${endsOfLogs(folder)}`);
    }
  };
  try {
    await writeFiles(folder, shell.pid ?? 0);
    send(...sealingCommands());
    daemon("containerd", "--config=containerd.toml");
    daemon("etcd", "--data-dir=/run/etcd");
    daemon(
      "kube-apiserver",
      `--etcd-servers=http://127.0.0.1:2379 --advertise-address=${NODE_ADDRESS}`,
      `--tls-cert-file=api.crt --tls-private-key-file=api.key --service-cluster-ip-range=${SERVICE_NETWORK}`,
      "--token-auth-file=tokens.csv --authorization-mode=RBAC --service-account-issuer=sealed",
      "--service-account-key-file=api.key --service-account-signing-key-file=api.key",
      "--kubelet-preferred-address-types=InternalIP --disable-admission-plugins=TaintNodesByCondition",
    );
    const image = await buildImages();
    await until(() => fs.promises.access(path.join(folder, "containerd.sock")));
    await Promise.all([load(image, PAUSE_IMAGE), until(() => kubectl(["get", "--raw=/readyz"]))]);
    const client = "--kubeconfig=system.kubeconfig";
    const alone = "--leader-elect=false --secure-port=0";
    daemon("kube-controller-manager", client, alone, `--controllers=${CONTROLLERS}`);
    daemon("kube-scheduler", client, alone);
    // The limits of connection tracking are the machine's, and kube-proxy must leave them alone.
    daemon(
      "kube-proxy",
      `${client} --proxy-mode=iptables --hostname-override=machine --cluster-cidr=${POD_NETWORK}`,
      "--conntrack-max-per-core=0 --oom-score-adj=0",
    );
    daemon(
      "kubelet",
      `${client} --config=kubelet.json --node-ip=${NODE_ADDRESS} --hostname-override=machine`,
    );
    await until(() => kubectl(["wait", "--for=condition=Ready", "node/machine", "--timeout=5s"]));
    await until(() => kubectl(["get", "serviceaccount/default"]));
    return { env, image, kubectl, load, stop };
  } catch (thrown) {
    await stop();
    throw thrown;
  }
}

async function writeFiles(folder: string, pid: number): Promise<void> {
  const kubectl = `#!/bin/sh\nexec nsenter --net=/proc/${pid}/ns/net ${KUBERNETES_BIN}/kubectl "$@"\n`;
  const files = { ...clusterFiles(folder, randomUUID()), "bin/kubectl": kubectl };
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    fs.writeFileSync(path.join(folder, name), text, { mode: 0o700 });
  }
  const request = `req -x509 -nodes -newkey rsa:2048 -keyout api.key -out api.crt -subj /CN=sealed -addext subjectAltName=IP:${NODE_ADDRESS}`;
  await execa("openssl", request.split(" "), { cwd: folder });
}

function sealingCommands(): readonly string[] {
  return [
    `export PATH="${KUBERNETES_BIN}:$PATH"`,
    "ip link set lo up",
    "ip link add machine0 up type bridge",
    `ip address add ${NODE_ADDRESS}/24 dev machine0`,
    // Responses from a pod behind a Service must pass the packet filter too, which restores the Service's address.
    "echo 1 >/proc/sys/net/bridge/bridge-nf-call-iptables",
    // This namespace has private copies of Docker's mounts. They would keep the disks of other tests busy.
    "findmnt -rno TARGET -t ext4,overlay | grep /docker/ | xargs -rn1 umount --lazy || true",
    // The cluster keeps all its state in these, including its images.
    ...["/run", "/var/lib", "/var/log"].map((hidden) => `mount -t tmpfs tmpfs ${hidden}`),
    ...Object.entries(KERNEL_SETTINGS).flatMap(([name, value], index) => [
      `echo ${value} >/run/setting${index}`,
      `mount --bind /run/setting${index} /proc/sys/${name}`,
    ]),
  ];
}

/** Builds Faultline's image, and from it the image of a pod's first process, which only waits and reaps orphans. */
async function buildImages(): Promise<string> {
  const daemon = await connectDaemon();
  const { image, tools } = await ensureImages({ daemon, onProgress: () => {} });
  const pause = ["sh", "-c", "trap exit TERM; while :; do sleep 3600 & wait; done"];
  const content = Buffer.from(`FROM ${tools}\nENTRYPOINT ${JSON.stringify(pause)}`);
  const files = [{ path: "Dockerfile", content }];
  await buildImage(daemon.docker, { tag: PAUSE_IMAGE, files, args: {}, onProgress: () => {} });
  return image;
}

/** Containers that end with the cluster leave their empty cgroups behind. */
function removeCgroups(containers: readonly string[]): void {
  const root = "/sys/fs/cgroup";
  for (const id of containers)
    for (const hierarchy of ["", ...fs.readdirSync(root)])
      try {
        fs.rmdirSync(path.join(root, hierarchy, "k8s.io", id));
      } catch {
        // This hierarchy has no such group.
      }
}

function endsOfLogs(folder: string): string {
  return fs
    .readdirSync(folder)
    .filter((file) => file.endsWith(".log"))
    .map((file) => `${file}:\n${fs.readFileSync(path.join(folder, file), "utf8").slice(-1_500)}`)
    .join("\n");
}
