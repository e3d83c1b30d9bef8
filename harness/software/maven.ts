import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cacheNameOf } from "./cache.ts";
import { javaRuntime } from "./java.ts";
import type { Source } from "./source.ts";

const COPY_JARS = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies";
const PRERELEASE = /^([\d.]*\d)[.-]?(?:alpha|beta|milestone|rc|cr|snapshot|[abm]\d)/i;

/** `["group:server:1.2.3", ...others]`: copies those artifacts and their runtime dependencies into `lib`. */
export const maven: Source = ({ javaVersions, mavenArtifacts: [server, ...others] = [] }) => {
  if (server === undefined) return null;
  const [group = "", artifact = "", defaultVersion] = server.split(":");
  return {
    kind: "cached",
    source: "Maven Central",
    name: cacheNameOf(artifact, [group, ...others]),
    defaultVersion,
    tool: { program: "mvn", debianPackage: "maven", condaPackage: { name: "maven", version: "3" } },
    runtime: javaRuntime(javaVersions),
    env: (folder) => ({ CLASSPATH: join(folder, "lib", "*") }),
    async install(version, folder, run) {
      const [pom, lib] = [join(folder, "pom.xml"), join(folder, "lib")];
      mkdirSync(folder);
      const copy = async (range: string): Promise<string> => {
        rmSync(lib, { recursive: true, force: true });
        writeFileSync(pom, pomOf([`${group}:${artifact}`, ...others], range));
        // Without -U, Maven remembers a failed download for a day.
        const options = ["-B", "-U", "-DincludeScope=runtime", `-DoutputDirectory=${lib}`];
        await run(["-f", pom, ...options, COPY_JARS]);
        const jar = readdirSync(lib).find((it) => it.startsWith(`${artifact}-${version}`));
        if (range === version || !jar) return version;
        const exact = jar.slice(artifact.length + 1, -".jar".length);
        // A range includes prereleases, of which "alpha" sorts first.
        const unreleased = PRERELEASE.exec(exact)?.[1];
        const below = `[${version},${unreleased}-alpha)`;
        return unreleased && below !== range ? copy(below) : exact;
      };
      return copy(/^\d+(\.\d+)?$/.test(version) ? `[${version},${version}.999999]` : version);
    },
  };
};

function pomOf(artifacts: readonly string[], serverVersion: string): string {
  const dependencies = artifacts.map(
    (it) => `<dependency>${coordinatesOf(it, serverVersion)}</dependency>`,
  );
  return `<project>
  <modelVersion>4.0.0</modelVersion>
  ${coordinatesOf("faultline:server", "1")}
  <dependencies>
    ${dependencies.join("\n    ")}
  </dependencies>
</project>
`;
}

function coordinatesOf(artifact: string, defaultVersion: string): string {
  const [group, name, version = defaultVersion] = artifact.split(":");
  return `<groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version>`;
}
