import { execSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { onTestFinished } from "vitest";
import { ownProject } from "../../service/testing/own-project.ts";

const BUILDS = {
  c: "cc -g -pthread -o server server.c",
  bare: "cc -static -nostdlib -fno-stack-protector -o server bare.c",
  go: "CGO_ENABLED=0 go build -o server server.go",
  java: "javac Server.java",
  rust: "rustc -g server.rs",
} as const;

/** A project with a small server, whose system is named after its language. It is removed after the test. */
export function steppedProject(language: keyof typeof BUILDS) {
  const project = ownProject(new Map(), 600_000);
  const { cwd } = project;
  onTestFinished(project.remove);
  cpSync(fileURLToPath(new URL("../fixtures/stepped", import.meta.url)), cwd, { recursive: true });
  const build = (): void => void execSync(BUILDS[language], { cwd });
  build();
  return {
    ...project,
    build,
    read: (file: string): string => readFileSync(join(cwd, file), "utf8"),
    run: (flags: string) =>
      project.faultline(...`run ${language} --on sim --seed 1 --rate 20 ${flags}`.split(" ")),
  };
}

/** Runs the server with its planted deadlock, and returns the outputs and the place where its threads must wait. */
export async function deadlocked(language: keyof typeof BUILDS, source: string, faults = "pause") {
  const { read, run } = steppedProject(language);
  const { exitCode, stdout } = await run(`--bug deadlock --faults ${faults} --time-limit 8`);
  const line =
    read(source)
      .split("\n")
      .findIndex((it) => it.includes("Threads wait here")) + 1;
  const stacks = /<section id="stacks".*?<\/section>/s.exec(read("results/latest/report.html"));
  const marked = /<mark>(.*?)<\/mark>/s.exec(stacks?.[0] ?? "")?.[1];
  return { exitCode, stdout, marked, place: `${source}:${line}` };
}
