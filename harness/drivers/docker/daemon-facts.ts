import { z } from "zod";
import { HarnessError } from "../../core/errors.ts";
import { type Platform, platformOf } from "../../software/software.ts";

/** Docker 20.10, the first version that reports its cgroup version. */
export const MIN_API_VERSION = "1.41";

/** The newest API version that Faultline was tested with. Requests to newer daemons use this version. */
const MAX_API_VERSION = "1.50";

const versionSchema = z.object({
  Version: z.string(),
  ApiVersion: z.string().regex(/^\d+\.\d+$/),
  Components: z.array(z.object({ Name: z.string() })).nullish(),
});

const infoSchema = z.object({
  Name: z.string().optional(),
  Architecture: z.string().default(process.arch),
  KernelVersion: z.string(),
  CgroupVersion: z.enum(["1", "2"]),
  CgroupDriver: z.string().optional(),
  OSType: z.string().optional(),
  SecurityOptions: z.array(z.string()).nullish(),
});

export interface DaemonVersion {
  readonly version: string;
  readonly apiVersion: string;
  /** Podman implements the Docker API but has its own limitations. */
  readonly isPodman: boolean;
}

/** @throws HarnessError if the daemon is too old, ZodError if the response is malformed. */
export function parseVersion(response: unknown): DaemonVersion {
  const { Version: version, ApiVersion: apiVersion, Components } = versionSchema.parse(response);
  if (isOlder(apiVersion, MIN_API_VERSION))
    throw new HarnessError(
      `The Docker daemon is too old: version ${version} supports API ${apiVersion}, but Faultline needs ${MIN_API_VERSION}.`,
      { hint: "Install Docker 20.10 or later: `sudo apt-get install docker.io`." },
    );
  const isPodman = Components?.some(({ Name }) => Name === "Podman Engine") ?? false;
  return { version, apiVersion, isPodman };
}

/** The newest API version that both sides support, formatted for request paths. */
export function negotiatedVersion(apiVersion: string): string {
  return `v${isOlder(MAX_API_VERSION, apiVersion) ? MAX_API_VERSION : apiVersion}`;
}

export interface DaemonInfo {
  readonly hostname?: string | undefined;
  readonly platform: Platform;
  readonly kernel: string;
  readonly cgroupVersion: "1" | "2";
  readonly cgroupDriver?: string | undefined;
  /** The daemon runs as an unprivileged user. */
  readonly isRootless: boolean;
}

/** @throws HarnessError if the daemon does not run Linux containers, ZodError if the response is malformed. */
export function parseInfo(response: unknown): DaemonInfo {
  const info = infoSchema.parse(response);
  const { KernelVersion: kernel, CgroupVersion: cgroupVersion, OSType } = info;
  if (OSType !== undefined && OSType !== "linux")
    throw new HarnessError(`The Docker daemon is set up for ${OSType} containers.`, {
      hint: "Switch it to Linux containers.",
    });
  const isRootless = info.SecurityOptions?.includes("name=rootless") ?? false;
  return {
    hostname: info.Name,
    platform: platformOf("linux", info.Architecture),
    kernel,
    cgroupVersion,
    cgroupDriver: info.CgroupDriver,
    isRootless,
  };
}

function isOlder(version: string, minimum: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  const [minMajor = 0, minMinor = 0] = minimum.split(".").map(Number);
  return major !== minMajor ? major < minMajor : minor < minMinor;
}
