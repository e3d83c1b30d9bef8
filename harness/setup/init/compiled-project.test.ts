import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { configurationFor } from "./configuration.ts";
import { detectProject } from "./detect-project.ts";

const GO = "package main\nfunc main() {}";
const RUST = "fn main() {}";
const JAVA = "package org.kv;\nclass A { public static void main(String[] a) {} }";

test.each([
  [
    "GOOS=linux go build -o bin/server ./cmd/kv\n",
    {
      "go.mod": "module a.org/kv/v2",
      "ctl/main.go": GO,
      "gen.go": `//go:build ignore\n${GO}`,
      "cmd/kv/main.go": GO,
      "package.json": "{}",
    },
  ],
  ["FILL IN: your program", { "go.mod": "module kv" }],
  [
    '"./target/release/kvd"',
    {
      "Cargo.toml": '[package]\nname = "kv"\n[[bin]]\nname = "kvd"\npath = "src/main.rs"',
      "src/main.rs": RUST,
    },
  ],
  [
    "-p kv --bin node",
    {
      "Cargo.toml": "[workspace]",
      "a/Cargo.toml": '[package]\nname = "kv"',
      "a/src/bin/cli.rs": RUST,
      "a/src/bin/node.rs": RUST,
    },
  ],
  [
    '"a/target/classes:a/target/dependency/*", "org.kv.Server"',
    {
      "pom.xml": "<parent><artifactId>p</artifactId></parent><artifactId>kv</artifactId>",
      "a/src/main/java/Server.java": JAVA,
    },
  ],
  [
    '"build/install/kv/lib/*", "MainKt"',
    {
      "settings.gradle.kts": 'rootProject.name = "kv"',
      "src/main/kotlin/Main.kt": "fun main() {}",
    },
  ],
])("the definition has %s", (part, files) => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-init-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  expect(configurationFor(detectProject(folder, { env: {} }), [])).toEqual({
    system: "kv",
    text: expect.stringContaining(part),
  });
});
