// Guesses from names which code a fault-injection test is about. The rules name no system under test.

import { isAbsolute, relative } from "node:path";
import type { CodeGap } from "./gaps.ts";
import type { CoveredFile } from "./sources.ts";

/** `log` is missing, because a replicated log and a write-ahead log matter most. */
const OBSERVABILITY =
  anyOf(`logger logging hclog klog glog logr logrus zerolog spdlog zap log4j slf4j logback
  metric prometheus opentelemetry otel telemetry trace tracing stats pprof jmx debug`);
const PLUMBING =
  anyOf(`grpc protobuf proto pb prost tonic thrift http http2 h2 hyper axum tower net netty jetty
  asio tokio mio futures codec encoding msgpack json jackson gson yaml toml xml serde fmt text regex compress
  crypto tls ssl sys util commons guava boost absl bytes hashbrown flag pflag cobra clap cli`);
const SETUP =
  anyOf(`main init new config cfg configure option opts flag arg argv env parse validate usage
  string format print dump marshal unmarshal tls ssl sasl auth deprecated legacy`);
const FAULT_TOLERANCE =
  anyOf(`leader follower candidate learner primary replica replicate replication vote voter
  election term epoch ballot quorum commit committed snapshot checkpoint recover recovery restore replay rollback
  truncate compact wal journal fsync sync flush lease expire expired stale conflict duplicate retry timeout member
  peer txn transaction consensus raft paxos`);
const CLOSURE = /(\.func\d|::\{).*/;
const GENERATED = /generated.*(do not edit|by )|@generated/i;

/** The most important gap comes first. Branches that only log are dropped. */
export function ranked(gaps: readonly CodeGap[]): readonly CodeGap[] {
  const weights = new Map([...new Set(gaps.map((it) => it.file))].map((it) => [it, weightOf(it)]));
  const scored = gaps
    .filter((it) => it.kind !== "logging")
    .map((gap) => ({ gap, score: (weights.get(gap.file) as number) * scoreOf(gap) }))
    .sort((a, b) => b.score - a.score);
  // One function must not fill the summary.
  const counts = new Map<string, number>();
  for (const it of scored) {
    const key = `${it.gap.kind} ${it.gap.function.replace(CLOSURE, "")}`;
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    it.score /= count;
  }
  const sorted = scored.sort((a, b) => b.score - a.score).map((it) => it.gap);
  // Nor must a large library hide a small program.
  const own = sorted.filter((it) => it.file.isOwn && it.kind === "logic").slice(0, 1);
  return [...new Set([...own, ...sorted])];
}

/** Below 1 for the plumbing of dependencies, and for logging, metrics and generated code. */
export function weightOf(file: CoveredFile): number {
  const name = shortNameOf(file);
  // The folders above a project say nothing about its code.
  const path = isAbsolute(name) ? name.split("/").slice(-3).join("/") : name;
  const isGenerated = file.source?.texts.slice(0, 20).some((it) => GENERATED.test(it));
  if (isGenerated || OBSERVABILITY(path)) return file.isOwn ? 0.2 : 0.05;
  if (PLUMBING(path)) return file.isOwn ? 1.5 : 0.1;
  return (file.isOwn ? 4 : 1) * (FAULT_TOLERANCE(path) ? 1.5 : 1);
}

/** Relative to the package cache or to the working directory, if the file is in one. */
export function shortNameOf({ name, source }: CoveredFile): string {
  const inCache = /\/(?:pkg\/mod|registry\/src\/[^/]+)\/(.*)/.exec(source?.path ?? name)?.[1];
  const nearby = source && relative(process.cwd(), source.path);
  return inCache ?? (nearby && !nearby.startsWith("..") ? nearby : name);
}

/** Without the package, the namespace and the parameters: `(*Raft).requestVote`, `Store::get`. */
export function shortFunctionOf({ file, function: name }: CodeGap): string {
  if (file.name.endsWith(".go")) return name.replace(/^([^[(]*\/)?[^.]*\./, "");
  const plain = name.replace(CLOSURE, "").replace(/(?<=\w)\(.*/, "");
  return /[\w$]+(\.|::)[\w$~<>]+$/.exec(plain)?.[0] ?? plain;
}

function scoreOf(gap: CodeGap): number {
  const [name, text] = [shortFunctionOf(gap), gap.text ?? ""];
  const factors = [
    // A missed check of three lines can matter as much as a missed feature of fifty.
    Math.log2(1 + Math.min(gap.missedLines, 12)),
    FAULT_TOLERANCE(text) ? 2 : 1,
    FAULT_TOLERANCE(name) ? 1.5 : 1,
    SETUP(name) || OBSERVABILITY(name) ? 0.25 : 1,
    SETUP(text) || OBSERVABILITY(text) ? 0.5 : 1,
    // Without the source, it may be an error path.
    gap.text === null ? 0.5 : 1,
  ];
  return factors.reduce((a, b) => a * b);
}

/** Matches whole words and their plurals, also inside camelCase, snake_case and paths. */
function anyOf(list: string): (text: string) => boolean {
  const words = new Set(list.split(/\s+/).flatMap((it) => [it, `${it}s`]));
  return (text) =>
    (text.match(/[A-Z]?[a-z\d]+|[A-Z]+(?![a-z])/g) ?? []).some((it) => words.has(it.toLowerCase()));
}
