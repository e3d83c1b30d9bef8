import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { shellWord } from "../../core/text/shell-word.ts";
import { textOf } from "./packages.ts";

/** A server in Go, Rust or a JVM language. */
export interface CompiledProject {
  readonly kind: "compiled";
  /** The build tool's file. */
  readonly file: string;
  readonly name: string;
  /** The source file of the server's main function. Undefined if the project has none. */
  readonly main: string | undefined;
  /** A shell command that builds the server for Linux containers, on any machine. */
  readonly build: string;
  readonly command: readonly string[];
}

type Build = Pick<CompiledProject, "build" | "command" | "main"> & {
  readonly name?: string | undefined;
};

const TOOLS: Readonly<Record<string, (folder: string) => Build>> = {
  "go.mod": ofGo,
  "Cargo.toml": ofCargo,
  "pom.xml": ofMaven,
  "build.gradle": ofGradle,
  "build.gradle.kts": ofGradle,
  "settings.gradle": ofGradle,
  "settings.gradle.kts": ofGradle,
};
const SKIPPED = /^(?:[._].*|node_modules|vendor|target|build|results|tests?|testdata)$/;
const SERVER_NAME = /server|daemon|node|broker|[a-z]{3}d\/main\./i;
const TOOL_NAME = /client|cli\b|ctl|bench|tool|examples\/|contrib|fuzz|xtask/i;

/** Reads the project's files, and runs none of its tools. */
export function compiledProjectIn(folder: string): CompiledProject | null {
  const tool = Object.entries(TOOLS).find(([file]) => existsSync(join(folder, file)));
  if (tool === undefined) return null;
  const [file, read] = tool;
  const { name = basename(resolve(folder)), ...build } = read(folder);
  return { kind: "compiled", file, name, ...build };
}

function ofGo(folder: string): Build {
  const main = mainIn(folder, /(?<!_test)\.go$/, /^(?![\s\S]*go:build ignore)[\s\S]*\nfunc main\(/);
  const module = /^module\s+"?([^\s"]+)/m.exec(textOf(join(folder, "go.mod")))?.[1];
  const path = dirname(main ?? "");
  return {
    name: module && basename(module.replace(/\/v\d+$/, "")),
    main,
    build: `CGO_ENABLED=0 GOOS=linux go build -o bin/server ${shellWord(path === "." ? path : `./${path}`)}`,
    command: ["./bin/server"],
  };
}

function ofCargo(folder: string): Build {
  const main = mainIn(
    folder,
    /(?:^|\/)src\/(?:bin\/.*|[^/]*)\.rs$/,
    /^(?:pub )?(?:async )?fn main\(/m,
  );
  const crate = moduleOf(main);
  const source = main?.slice(crate.length) ?? "";
  const tables = textOf(join(folder, crate, "Cargo.toml")).split(/^(?=\[)/m);
  const nameIn = (title: string, text = "") =>
    /^name\s*=\s*["']([^"']+)/m.exec(
      tables.find((it) => it.startsWith(title) && it.includes(text)) ?? "",
    )?.[1];
  const name = nameIn("[package]") ?? "server";
  const binary = nameIn("[[bin]]", source) ?? /^src\/bin\/([^/.]+)/.exec(source)?.[1] ?? name;
  // A Rust program needs the C library that it was built with, or a later one.
  const inLinux = 'docker run --rm -u "$(id -u)" -v "$PWD":/src -w /src rust:1-bookworm';
  const build = `cargo build --release -p ${shellWord(name)} --bin ${shellWord(binary)}`;
  return {
    name,
    main,
    build: process.platform === "linux" ? build : `${inLinux} ${build}`,
    command: [`./target/release/${binary}`],
  };
}

function ofMaven(folder: string): Build {
  const { main, mainClass } = mainClassIn(folder);
  const target = `${moduleOf(main)}target`;
  const pom = textOf(join(folder, "pom.xml")).replace(/<parent>[\s\S]*?<\/parent>/, "");
  return {
    name: /<artifactId>([^<]+)/.exec(pom)?.[1],
    main,
    build: `${wrapperOr(folder, "mvn")} package dependency:copy-dependencies -DskipTests`,
    command: ["java", "-cp", `${target}/classes:${target}/dependency/*`, mainClass],
  };
}

function ofGradle(folder: string): Build {
  const { main, mainClass } = mainClassIn(folder);
  const settings = ["settings.gradle", "settings.gradle.kts"].map((it) => textOf(join(folder, it)));
  const name =
    /rootProject\.name\s*=\s*["']([^"']+)/.exec(settings.join())?.[1] ?? basename(resolve(folder));
  const module = moduleOf(main);
  return {
    name,
    main,
    build: `${wrapperOr(folder, "gradle")} installDist`,
    command: ["java", "-cp", `${module}build/install/${basename(module) || name}/lib/*`, mainClass],
  };
}

function mainClassIn(folder: string) {
  const main = mainIn(
    folder,
    /(?:^|\/)src\/main\/.*\.(?:java|kt)$/,
    /\bvoid\s+main\s*\(|^fun main\(/m,
  );
  if (main === undefined) return { main, mainClass: "Main" };
  const scope = /^package\s+([\w.]+)/m.exec(textOf(join(folder, main)))?.[1];
  const name = basename(main, ".java").replace(/\.kt$/, "Kt");
  return { main, mainClass: scope ? `${scope}.${name}` : name };
}

/** Of the programs, the one whose path looks most like a server's. */
function mainIn(folder: string, path: RegExp, content: RegExp): string | undefined {
  const rank = (file: string) => 2 * Number(TOOL_NAME.test(file)) - Number(SERVER_NAME.test(file));
  return filesIn(folder)
    .filter((file) => path.test(file))
    .sort((a, b) => rank(a) - rank(b) || a.length - b.length)
    .find((file) => content.test(textOf(join(folder, file))));
}

function filesIn(root: string, folder = ""): string[] {
  // A server's data folder often belongs to another user.
  if (!existsSync(`${join(root, folder)}/.`)) return [];
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((it) => {
    if (SKIPPED.test(it.name)) return [];
    return it.isDirectory() ? filesIn(root, join(folder, it.name)) : join(folder, it.name);
  });
}

/** The folder above `src`, with a slash at its end. Empty for the root. */
function moduleOf(source = ""): string {
  return source.replace(/(^|\/)src\/.*/, "$1");
}

function wrapperOr(folder: string, tool: string): string {
  return existsSync(join(folder, `${tool}w`)) ? `./${tool}w` : tool;
}
