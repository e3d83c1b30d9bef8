import path from "node:path";
import { CNI_BIN } from "./programs.ts";

export const NODE_ADDRESS = "10.90.0.1";
export const POD_NETWORK = "10.91.0.0/20";
export const SERVICE_NETWORK = "10.92.0.0/24";
export const PAUSE_IMAGE = "faultline-test-pause:latest";
/** Each is a user and a context of the same name. `tester` has no permissions until a test grants them. */
const USERS = { admin: "system:masters", tester: "testers" };

/** The configuration files of the test cluster, by their path in `folder`. */
export function clusterFiles(folder: string, secret: string): Readonly<Record<string, string>> {
  const at = (file: string): string => path.join(folder, file);
  const users = Object.keys(USERS);
  return {
    "tokens.csv": Object.entries(USERS)
      .map(([user, group]) => `${user}-${secret},${user},${user},${group}\n`)
      .join(""),
    // Faultline must never need a current context, so only the cluster's own programs get one.
    kubeconfig: kubeconfig(users, ""),
    "system.kubeconfig": kubeconfig(["admin"], "admin"),
    "cni/pods.conflist": JSON.stringify({
      cniVersion: "1.0.0",
      name: "pods",
      plugins: [
        {
          type: "bridge",
          isGateway: true,
          hairpinMode: true,
          ipam: { type: "host-local", subnet: POD_NETWORK, routes: [{ dst: SERVICE_NETWORK }] },
        },
      ],
    }),
    "containerd.toml": [
      "version = 2",
      `grpc.address = "${at("containerd.sock")}"`,
      'disabled_plugins = ["io.containerd.internal.v1.opt"]',
      '[plugins."io.containerd.grpc.v1.cri"]',
      `sandbox_image = "${PAUSE_IMAGE}"`,
      // A test machine may itself be a container, without these kernel features.
      "disable_apparmor = true",
      "disable_hugetlb_controller = true",
      "restrict_oom_score_adj = true",
      `cni = { bin_dir = "${CNI_BIN}", conf_dir = "${at("cni")}" }`,
    ].join("\n"),
    "kubelet.json": JSON.stringify({
      apiVersion: "kubelet.config.k8s.io/v1beta1",
      kind: "KubeletConfiguration",
      containerRuntimeEndpoint: `unix://${at("containerd.sock")}`,
      authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
      authorization: { mode: "AlwaysAllow" },
      resolvConf: "",
      // The kubelet must leave the machine's cgroups, kernel settings and disk space alone.
      cgroupsPerQOS: false,
      enforceNodeAllocatable: [],
      protectKernelDefaults: true,
      makeIPTablesUtilChains: false,
      failSwapOn: false,
      localStorageCapacityIsolation: false,
      imageGCHighThresholdPercent: 100,
      evictionHard: { "memory.available": "1Mi" },
    }),
  };

  function kubeconfig(names: readonly string[], current: string): string {
    const server = `https://${NODE_ADDRESS}:6443`;
    return JSON.stringify({
      apiVersion: "v1",
      kind: "Config",
      "current-context": current,
      clusters: [{ name: "sealed", cluster: { server, "certificate-authority": at("api.crt") } }],
      users: names.map((name) => ({ name, user: { token: `${name}-${secret}` } })),
      contexts: names.map((name) => ({ name, context: { cluster: "sealed", user: name } })),
    });
  }
}
