import { existsSync } from "node:fs";
import { installKubernetes } from "../../harness/drivers/kubernetes/testing/programs.ts";
import { installAgent } from "../../harness/simulator/code/code.ts";
import { installPackages } from "../../harness/software/software.ts";
import { missingPackages } from "./test-kinds.ts";

/** `npm run check:c` lints the stepper for arm64 too. */
const headers = existsSync("/usr/aarch64-linux-gnu/include/elf.h") ? [] : ["libc6-dev-arm64-cross"];
const packages = new Set([...missingPackages(), ...headers]);

/** Installs the programs that tests need and this machine lacks. */
await Promise.all([installPackages([...packages]), installKubernetes()]);
await installAgent({
  onProgress: (line) => process.stderr.write(`${line}\n`),
  signal: new AbortController().signal,
});
