import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { execa } from "execa";
import { compiledEntry } from "../harness/node/compiled-entry.ts";
import { isProgramHere } from "../harness/software/software.ts";
import { DEMOS, type Demo } from "./maelstrom/demos.ts";

/**
 * Runs Maelstrom's demo programs and prints Faultline's verdicts as a Markdown table. A verdict that contradicts
 * Maelstrom's documentation is bold and sets exit code 1. Compiled programs that have not been built are skipped.
 * Usage: `node dist/bench/maelstrom-demos.js MAELSTROM_CHECKOUT [path filter]`.
 */

/** The number of concurrent runs. The programs are mostly idle. */
const CONCURRENCY = 2;
const VERDICTS: Readonly<Record<number, string>> = { 0: "valid", 1: "invalid", 2: "unknown" };

async function main(): Promise<void> {
  const [folder = ".", part = ""] = process.argv.slice(2);
  const programs = resolve(folder, "demo");
  if (!existsSync(join(programs, "ruby")))
    throw new Error(`${programs}/ruby does not exist. Pass the path of a Maelstrom checkout.`);
  const demos = DEMOS.filter(({ path }) => path.includes(part));
  const rows = demos.filter(({ path }) => existsSync(join(programs, path))).map(rowOf);
  const waiting = rows.flatMap((row) => [row.withoutPartitions, row.withPartitions]).values();
  const out = mkdtempSync(join(tmpdir(), "faultline-demos-"));
  const work = async (): Promise<void> => {
    for (const job of waiting) await fill(job, programs, out);
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, work));
  rmSync(out, { recursive: true });
  console.log("| program | `-w` | without partitions | with partitions | why it is wrong |");
  console.log("|---|---|---|---|---|");
  for (const { demo, withPartitions, withoutPartitions } of rows)
    console.log(
      `| ${demo.path} | ${demo.workload} | ${withoutPartitions.text} | ${withPartitions.text} | ${demo.mistake} |`,
    );
}

interface Job {
  readonly demo: Demo;
  readonly partitioned: boolean;
  text: string;
}

function rowOf(demo: Demo) {
  return {
    demo,
    withoutPartitions: { demo, partitioned: false, text: "" },
    withPartitions: { demo, partitioned: true, text: "" },
  };
}

async function fill(job: Job, programs: string, out: string): Promise<void> {
  const { demo, partitioned } = job;
  let verdict = "unknown";
  // On a busy machine, a run can be inconclusive.
  for (let tries = 0; verdict === "unknown" && tries < 3; tries++)
    verdict = await verdictOf(job, programs, out);
  const expected = partitioned ? demo.withPartitions : demo.withoutPartitions;
  const isAsExpected = expected === null || verdict === (expected ? "valid" : "invalid");
  job.text = isAsExpected ? verdict : `**${verdict}**`;
  if (!isAsExpected) process.exitCode = 1;
  console.error(
    `${demo.path} -w ${demo.workload}${partitioned ? " (partitions)" : ""}: ${job.text}`,
  );
}

async function verdictOf(
  { demo, partitioned }: Job,
  programs: string,
  out: string,
): Promise<string> {
  const flags = new Map([
    ["--node-count", "5"],
    ["--rate", "20"],
    ["--time-limit", partitioned ? "20" : "10"],
    ["--init-timeout", "60"],
    ["--nemesis", partitioned ? "partition" : "none"],
    ["--out", out],
  ]);
  for (let at = 0; at < demo.flags.length; at += 2)
    flags.set(demo.flags[at] as string, demo.flags[at + 1] as string);
  const [program = "", ...args] = commandOf(join(programs, demo.path));
  const { exitCode = 255, stderr } = await execa(
    process.execPath,
    [
      compiledEntry("harness/cli/main.js"),
      ...["test", "--workload", demo.workload, "--bin", program],
      ...[...flags].flat(),
      ...["--", ...args],
    ],
    { reject: false, stdin: "ignore" },
  );
  return VERDICTS[exitCode] ?? `not run: ${stderr.split("\n").at(-1)}`;
}

/** Debian does not package Babashka, but its Clojure libraries are enough to run these scripts. */
function commandOf(path: string): readonly string[] {
  if (!path.endsWith(".clj") || isProgramHere("bb")) return [path];
  const jars = ["clojure", "cheshire", "tigris", "slingshot", "jackson-core"];
  const formats = ["jackson-dataformat-smile", "jackson-dataformat-cbor"];
  const classes = [...jars, ...formats].map((jar) => `/usr/share/java/${jar}.jar`).join(":");
  const dependencies =
    "(do (ns babashka.deps) (defn add-deps [& _]) (in-ns 'user) (alias 'deps 'babashka.deps) nil)";
  return [
    "java",
    "-XX:TieredStopAtLevel=1",
    "-cp",
    classes,
    "clojure.main",
    "-e",
    dependencies,
    path,
  ];
}

await main();
