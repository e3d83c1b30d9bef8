import type Dockerode from "dockerode";
import type { Verification } from "../../../cluster/cluster.ts";
import { messageOf } from "../../../core/errors.ts";
import { dockerRequest, statusOf } from "../docker-request.ts";

export type Limits = ReturnType<typeof limitsOf>;

const PERIOD_US = 100_000;
const SHARE_OF_USE = 0.75;
/** With less, a node would be paused rather than slow. */
const LOWEST_CHOSEN_PERCENT = 2;
const UNLIMITED = -1;
const MEBIBYTE = 1024 * 1024;
/** Headroom above current usage, for when the kernel refuses a lower limit. */
const MARGIN_BYTES = MEBIBYTE;
const TRIES = 20;

/** The resource limits of one container. They survive a restart and can be set while it is stopped. Removal is idempotent. */
export function limitsOf(docker: Dockerode, container: Dockerode.Container) {
  return {
    /**
     * Limits CPU time to a percentage of one core, or to less than the container's average use if that is lower, because
     * a limit above its use would have no effect. Verified by reading the quota back.
     */
    async limitCpu(percent: number): Promise<Verification> {
      const usedPercent = await averageCpuPercent(container);
      const belowUse = Math.max(LOWEST_CHOSEN_PERCENT, (usedPercent ?? Infinity) * SHARE_OF_USE);
      const limitPercent = Math.max(1, Math.round(Math.min(percent, belowUse)));
      const quotaUs = limitPercent * (PERIOD_US / 100);
      const hostConfig = await setCpu(container, quotaUs);
      const evidence = { ...cpuEvidence(hostConfig), usedPercent, limitPercent };
      return { holds: hostConfig.CpuQuota === quotaUs, evidence };
    },
    async removeCpuLimit(): Promise<Verification> {
      const hostConfig = await setCpu(container, UNLIMITED);
      return { holds: (hostConfig.CpuQuota ?? 0) <= 0, evidence: cpuEvidence(hostConfig) };
    },
    /**
     * Makes the kernel kill the container if it exceeds the limit. A container already above the limit is killed
     * immediately, unless the kernel refuses the limit (cgroup v1). In that case the lowest accepted limit is used, and
     * the evidence shows both values. Verified by reading the limit back.
     */
    limitMemory: (megabytes: number) => squeeze(container, megabytes * MEBIBYTE),
    async removeMemoryLimit(): Promise<Verification> {
      // Not every daemon accepts "unlimited" for memory or swap. The machine's total memory is equivalent.
      const { MemTotal: total } = await dockerRequest("report its total memory", docker.info());
      await setMemory(container, total, total);
      const { Memory: limitBytes } = await hostConfigOf(container);
      return { holds: limitBytes === total, evidence: { limitBytes: limitBytes ?? 0 } };
    },
  };
}

/** The average CPU use of the container's processes since they started. Null if the daemon cannot report it. */
async function averageCpuPercent(container: Dockerode.Container): Promise<number | null> {
  // Docker's statistics would be more recent, but take up to two seconds.
  const request = container.top({ ps_args: "-o pid,pcpu" });
  const table = await dockerRequest(`list processes of ${container.id}`, request).catch(() => null);
  const rows: readonly (readonly string[])[] = table?.Processes ?? [];
  const sum = rows.reduce((total, [, percent]) => total + Number(percent), 0);
  return rows.length > 0 && Number.isFinite(sum) ? Math.round(sum * 10) / 10 : null;
}

async function setCpu(container: Dockerode.Container, quotaUs: number): Promise<HostConfig> {
  const request = container.update({ CpuPeriod: PERIOD_US, CpuQuota: quotaUs });
  await dockerRequest(`limit the CPU of ${container.id}`, request);
  return hostConfigOf(container);
}

function cpuEvidence({ CpuPeriod, CpuQuota }: HostConfig): { quotaUs: number; periodUs: number } {
  return { quotaUs: CpuQuota ?? 0, periodUs: CpuPeriod ?? 0 };
}

async function squeeze(container: Dockerode.Container, wantedBytes: number): Promise<Verification> {
  let limitBytes = wantedBytes;
  for (let attempt = 1; ; attempt++) {
    try {
      await setMemory(container, limitBytes, limitBytes);
      break;
    } catch (thrown) {
      const usedBytes = refusedUsage(thrown);
      if (usedBytes === null || attempt === TRIES) throw thrown;
      limitBytes = Math.max(limitBytes, pages(usedBytes)) + MARGIN_BYTES;
    }
  }
  const { Memory: readBack } = await hostConfigOf(container);
  return { holds: readBack === limitBytes, evidence: { wantedBytes, limitBytes: readBack ?? 0 } };
}

/** Callers allow no swap, because the container would then swap instead of being killed. */
async function setMemory(
  container: Dockerode.Container,
  bytes: number,
  withSwapBytes: number,
): Promise<void> {
  const request = container.update({ Memory: bytes, MemorySwap: withSwapBytes });
  await dockerRequest(`limit the memory of ${container.id}`, request);
}

/** The container's memory usage if the kernel refused a limit below it (0 if not reported). Null for other errors. */
function refusedUsage(thrown: unknown): number | null {
  const message = messageOf(thrown);
  if (statusOf(thrown) !== 500) return null;
  const usage = /unable to set memory limit.*current usage: (\d+)/.exec(message)?.[1];
  if (usage !== undefined) return Number(usage);
  return /memory\.\S+: device or resource busy/.test(message) ? 0 : null;
}

function pages(bytes: number): number {
  return Math.ceil(bytes / 4096) * 4096;
}

type HostConfig = Dockerode.ContainerInspectInfo["HostConfig"];

async function hostConfigOf(container: Dockerode.Container): Promise<HostConfig> {
  return (await dockerRequest(`inspect ${container.id}`, container.inspect())).HostConfig;
}
