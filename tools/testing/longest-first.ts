import { BaseSequencer, type TestSpecification } from "vitest/node";

/** To update this list, run `npm run test:slowest`. */
const LONGEST: readonly string[] = [
  "first-runs.test.ts",
  "contract.seeds.test.ts",
  "wrong-results.seeds.test.ts",
  "cli.commands.test.ts",
  "install.commands.test.ts",
  "old-data.commands.test.ts",
  "simulation-tutorials.commands.test.ts",
  "hunt.commands.test.ts",
  "readme.commands.test.ts",
  "old-data.go.stepper.test.ts",
  "simulated-binaries.go.stepper.servers.test.ts",
  "storage-engine.go.stepper.test.ts",
  "double-charge.servers.test.ts",
  "calls.stepper.test.ts",
  "docker-cluster.docker.test.ts",
  "containers.docker.test.ts",
  "old-data.docker.test.ts",
  "project.docker.compose.test.ts",
  "languages.sdks.docker.test.ts",
  "container.stepper.docker.test.ts",
  "tutorial.go.docker.test.ts",
  "role.maven.test.ts",
  "stateful-set.kubernetes.test.ts",
  "jobs.redis.live.test.ts",
  "loopback.namespaces.servers.test.ts",
  "outbox.namespaces.servers.test.ts",
  "processes.nightly.namespaces.servers.test.ts",
  "crash.live.test.ts",
  "crash.docker.test.ts",
  "learn.live.test.ts",
  "hunt-verdicts.live.test.ts",
];

/** Starts the slowest files first. If one of them started last, it would finish long after all the others. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const usual = await super.sort(files);
    const isLong = ({ moduleId }: TestSpecification): boolean =>
      LONGEST.some((name) => moduleId.endsWith(`/${name}`));
    return [...usual.filter(isLong), ...usual.filter((file) => !isLong(file))];
  }
}
