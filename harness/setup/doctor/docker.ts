import { FaultlineError, messageOf } from "../../core/errors.ts";
import { inspectDocker } from "../../drivers/machine.ts";
import { faultsOn } from "./faults.ts";
import type { Finding } from "./finding.ts";

type Docker = Awaited<ReturnType<typeof inspectDocker>>;

const NEEDED_FOR = "only --on docker needs it";

/** Checks the Docker daemon, the images, and which faults the docker driver can inject with them. */
export async function examineDocker(): Promise<readonly Finding[]> {
  const docker = await inspectDocker().catch((thrown: unknown) => unusable("docker", thrown));
  if ("state" in docker) return [docker];
  return [daemonFound(docker), ...(await examineImages(docker))];
}

function daemonFound({ daemon }: Docker): Finding {
  const { apiVersion, cgroupVersion, endpoint, isPodman, isRootless, kernel, version } = daemon;
  const kind = `${isPodman ? "Podman" : "Docker"} ${version}${isRootless ? ", rootless" : ""}`;
  const message = `${kind} (API ${apiVersion}) at ${endpoint}, ${daemon.platform}, kernel ${kernel}, cgroups v${cgroupVersion}`;
  return { name: "docker", state: "ok", message };
}

async function examineImages(docker: Docker): Promise<readonly Finding[]> {
  try {
    const { base, image } = await docker.images();
    if (image === null) return [notBuilt(base)];
    const built: Finding = { name: "images", state: "ok", message: `${image}, based on ${base}` };
    return [built, await examineFaults(docker, image)];
  } catch (thrown) {
    return [unusable("images", thrown)];
  }
}

async function examineFaults(docker: Docker, image: string): Promise<Finding> {
  try {
    const found = faultsOn("docker", await docker.capabilities(image));
    if (docker.daemon.platform === "linux/amd64") return found;
    return { ...found, message: `${found.message} (for servers, clock needs x86-64)` };
  } catch (thrown) {
    return unusable("faults, docker", thrown);
  }
}

function notBuilt(base: string | null): Finding {
  const state = "limited";
  if (base === null)
    return {
      name: "images",
      state,
      message: `no base image to build on; ${NEEDED_FOR}`,
      fix: "Run `faultline doctor --fix` to pull one, or to build one from this machine's Debian packages.",
    };
  return {
    name: "images",
    state,
    message: `not built yet (base image: ${base}); ${NEEDED_FOR}`,
    fix: "`faultline doctor --fix` or the first run builds them, which takes about 30 seconds.",
  };
}

function unusable(name: string, thrown: unknown): Finding {
  const message = `${messageOf(thrown).replace(/\.$/, "")}; ${NEEDED_FOR}`;
  const hint = thrown instanceof FaultlineError ? thrown.hint : undefined;
  return { name, state: "limited", message, ...(hint !== undefined && { fix: hint }) };
}
