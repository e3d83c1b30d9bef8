import type { Case } from "./case.ts";

/** The lines that a run of a third-party server starts with: its version, its claims, and their sources. */
export function serverNotes({ plan, system }: Pick<Case, "plan" | "system">): readonly string[] {
  const { roleVersions = {}, serverVersion, settings, workload } = plan;
  const { assumptions, models, sources = [] } = system.claimOf(settings, workload, serverVersion);
  const server = serverVersion === undefined ? system.name : `${system.name} ${serverVersion}`;
  const claimed = models?.join(", ") ?? "nothing, so the workload's default model is checked";
  const roles = Object.entries(roleVersions).map((entry) => entry.join(" "));
  const versions = roles.length > 0 ? [`Versions: ${roles.join(", ")}.`] : [];
  if (sources.length === 0)
    return serverVersion && roles.length === 0 ? [`Testing ${server}.`] : versions;
  return [
    ...versions,
    `${server} claims ${claimed}. ${assumptions}`,
    ...sources.map((url) => `  Source: ${url}`),
  ];
}
