import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cacheNameOf } from "./cache.ts";
import type { Source } from "./source.ts";

const COPY_JARS = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies";

/** `["group:server:1.2.3", ...others]`: copies those artifacts and their runtime dependencies into `lib`. */
export const maven: Source = ({ mavenArtifacts: [server, ...others] = [] }) => {
  if (server === undefined) return null;
  const [group = "", artifact = "", defaultVersion] = server.split(":");
  return {
    kind: "cached",
    source: "Maven Central",
    name: cacheNameOf(artifact, [group, ...others]),
    defaultVersion,
    tool: { program: "mvn", debianPackage: "maven", condaPackage: { name: "maven", version: "3" } },
    runtime: { program: "java", debianPackage: "default-jre-headless" },
    env: (folder) => ({ CLASSPATH: join(folder, "lib", "*") }),
    async install(version, folder, run) {
      const isPrefix = /^\d+(\.\d+)?$/.test(version);
      const range = isPrefix ? `[${version},${version}.999999]` : version;
      const [pom, lib] = [join(folder, "pom.xml"), join(folder, "lib")];
      mkdirSync(folder);
      writeFileSync(pom, pomOf([`${group}:${artifact}:${range}`, ...others]));
      // Without -U, Maven remembers a failed download for a day.
      const options = ["-B", "-U", "-DincludeScope=runtime", `-DoutputDirectory=${lib}`];
      await run(["-f", pom, ...options, COPY_JARS]);
      const jar = readdirSync(lib).find((it) => it.startsWith(`${artifact}-${version}`));
      return isPrefix && jar ? jar.slice(artifact.length + 1, -".jar".length) : version;
    },
  };
};

function pomOf(artifacts: readonly string[]): string {
  const dependencies = artifacts.map((it) => `<dependency>${coordinatesOf(it)}</dependency>`);
  return `<project>
  <modelVersion>4.0.0</modelVersion>
  ${coordinatesOf("faultline:server:1")}
  <dependencies>
    ${dependencies.join("\n    ")}
  </dependencies>
</project>
`;
}

function coordinatesOf(artifact: string): string {
  const [group, name, version] = artifact.split(":");
  return `<groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version>`;
}
