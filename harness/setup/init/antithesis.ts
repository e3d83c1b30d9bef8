import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { execaSync } from "execa";
import { stringify } from "yaml";
import { sdkVariables } from "../../cluster/common/sdk-output.ts";
import { messageOf } from "../../core/errors.ts";
import { shellWord } from "../../options/command-line.ts";
import { isMapping, type Mapping } from "./compose-files.ts";
import { composeProjectIn, type Shell } from "./compose-project.ts";
import { type ComposeRoles, rolesOfServices } from "./compose-roles.ts";

export const OVERRIDE_FILE = "compose.faultline.yaml";
/** Where such projects often keep their Compose file, apart from the one for development. */
const FOLDERS = ["antithesis/config", "antithesis", "tests/antithesis/config", "config"];
const SIGNS = /\/opt\/antithesis|ANTITHESIS_(?:OUTPUT_DIR|SDK_LOCAL_OUTPUT)/;
const TEMPLATES = /\/opt\/antithesis(?:\/test|\/?(?:["\s:]|$))/;
const TIMEOUT_MS = 5_000;

/** A Compose project that is set up for Antithesis. */
export interface AntithesisProject extends ComposeRoles {
  readonly kind: "antithesis";
  readonly project: string;
  /** The services that only run templates. They are not roles, because a fault would end their drivers. */
  readonly clients: readonly string[];
  /** The command that starts the project. */
  readonly up: string;
  /** The text of {@link OVERRIDE_FILE}. */
  readonly override: string;
}

/** @param own the Compose project of `folder` itself. */
export function antithesisProjectIn(
  folder: string,
  own: ReturnType<typeof composeProjectIn>,
  shell: Shell,
): AntithesisProject | null {
  for (const inner of [".", ...FOLDERS]) {
    const found = inner === "." ? own : readableProjectIn(join(folder, inner), shell);
    const services = Object.entries(found?.services ?? {});
    const texts = new Map(services.map(([name, it]) => [name, descriptionOf(it, shell)]));
    if (!found || !(inner.includes("antithesis") || SIGNS.test([...texts.values()].join())))
      continue;
    const { jobs, roles: all } = rolesOfServices(found.services, () => {});
    const servers = all.filter(
      ({ name, service }) =>
        !TEMPLATES.test(texts.get(service) ?? "") ||
        found.services[service]?.ports ||
        all.some(({ dependsOn }) => dependsOn.includes(name)),
    );
    const roles = servers.length > 0 ? servers : all;
    // A volume exists in every image, is writable in a read-only container, and survives a restart.
    const added = () => ({ environment: sdkVariables("/var/tmp"), volumes: ["/var/tmp"] });
    return {
      kind: "antithesis",
      project: found.name,
      jobs,
      // The setup line says when the services are ready.
      roles: roles.map((role) => ({ ...role, client: null, port: null })),
      clients: all.filter((it) => !roles.includes(it)).map(({ service }) => service),
      up: `docker compose ${[...found.files, OVERRIDE_FILE].map((it) => `-f ${shellWord(it)}`).join(" ")} up -d`,
      override: `# Makes the Antithesis SDKs write to a file that Faultline reads.\n${stringify({ services: Object.fromEntries(services.map(([name]) => [name, added()])) })}`,
    };
  }
  return null;
}

/** The folder is only a guess, so its errors must not stop `init`. */
function readableProjectIn(folder: string, shell: Shell): ReturnType<typeof composeProjectIn> {
  try {
    return shell.env.COMPOSE_FILE ? null : composeProjectIn(folder, shell);
  } catch (thrown) {
    shell.warn(`${folder} is skipped: ${messageOf(thrown)}`);
    return null;
  }
}

/** The service's options, and its Dockerfile or the steps that built its image. */
function descriptionOf(service: Mapping, { env }: Shell): string {
  const { build, image } = service;
  const file =
    isMapping(build) &&
    resolve(String(build.context ?? "."), String(build.dockerfile ?? "Dockerfile"));
  const history = ["history", "--no-trunc", "--format", "{{.CreatedBy}}", "--", String(image)];
  const steps =
    file && existsSync(file)
      ? readFileSync(file, "utf8")
      : image &&
        execaSync("docker", history, { env, extendEnv: false, reject: false, timeout: TIMEOUT_MS })
          .stdout;
  return `${JSON.stringify(service)}\n${steps}`;
}
