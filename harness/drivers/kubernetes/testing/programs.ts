import { existsSync } from "node:fs";
import path from "node:path";
import { cacheFolderOf, isProgramHere } from "../../../software/software.ts";

const VERSION = "1.34";
const FOLDER = cacheFolderOf("kubernetes", VERSION);
const PACKAGES = ["server", "node", "client"].map((part) => `kubernetes-${part}=${VERSION}`);
const INSTALL = ["create", "-y", "-p", FOLDER, "--override-channels", "-c", "conda-forge"];

export const KUBERNETES_BIN = path.join(FOLDER, "bin");
export const CNI_BIN = "/usr/lib/cni";

/** The other programs of the test cluster, and their Debian packages. */
export const CLUSTER_PROGRAMS = {
  containerd: "containerd",
  runc: "runc",
  etcd: "etcd-server",
  ip: "iproute2",
  iptables: "iptables",
  openssl: "openssl",
  [`${CNI_BIN}/bridge`]: "containernetworking-plugins",
};

/** Why the test cluster cannot start on this machine, or null. */
export function whyNoKubernetes(): string | null {
  if (process.getuid?.() !== 0) return "no root";
  const missing = Object.keys(CLUSTER_PROGRAMS).find((program) => !isProgramHere(program));
  if (missing !== undefined) return `no ${missing}`;
  if (existsSync(path.join(KUBERNETES_BIN, "kubelet"))) return null;
  return `no Kubernetes: install it with \`micromamba ${[...INSTALL, ...PACKAGES].join(" ")}\``;
}

/** Installs Kubernetes from conda-forge, because Debian has only its client. Does nothing without an installer. */
export async function installKubernetes(): Promise<void> {
  const installer = ["micromamba", "mamba", "conda"].find(isProgramHere);
  if (installer === undefined || existsSync(path.join(KUBERNETES_BIN, "kubelet"))) return;
  const { execa } = await import("execa");
  await execa(installer, [...INSTALL, ...PACKAGES], { stdio: ["ignore", 2, 2] });
}
