import { readFileSync, readlinkSync } from "node:fs";
import os from "node:os";

/** `machine/boot/PID namespace`. A process id means the same to two processes only if they have the same host id. */
export function hostId(): string {
  return [
    textOf("/etc/machine-id"),
    textOf("/proc/sys/kernel/random/boot_id") || os.hostname(),
    pidNamespace(),
  ].join("/");
}

function textOf(file: string): string {
  try {
    return readFileSync(file, "utf8").trim();
  } catch {
    return "";
  }
}

function pidNamespace(): string {
  try {
    return readlinkSync("/proc/self/ns/pid").replace(/\D/g, "");
  } catch {
    return "";
  }
}
