import { existsSync, readdirSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import {
  ASSERTIONS_FOLDER,
  SDK_FILE,
  VOIDSTAR,
  VOIDSTAR_MARK,
} from "../../cluster/common/sdk-output.ts";
import type { ClusterSetup } from "../../cluster/driver.ts";
import { messageOf } from "../../core/errors.ts";
import type { HarnessNote } from "../../core/history/notes.ts";
import { oneLine } from "../../core/text/visible.ts";
import type { Clock } from "../../core/time/clock.ts";
import type { RunFolder } from "../folder/run-folder.ts";
import { SdkFile } from "./sdk-file.ts";
import { isAboutIo, outcomeOf, type SdkAssertion, SdkLines } from "./sdk-lines.ts";

const POLL_MS = 25;
const MAX_MEBIBYTES = 256;
const MAX_MESSAGES = 10_000;
const MAX_FAILURES = 1_000;
const MESSAGE_CHARS = 300;
const DETAIL_CHARS = 1_000;
/** A disk fault may explain an I/O error now and not later, so such a failure is noted again after this time. */
const REPEAT_NS = 5e9;

interface Source {
  /** A node, or a program of a test template. */
  readonly name: string;
  /** An `OutputKind`, or `program`. */
  readonly kind: string;
}

/** Reads the output of the Antithesis SDKs. It notes each failed assertion, and at the end what the run reached. */
export class AssertionWatch {
  readonly #clock: Clock;
  readonly #folder: RunFolder | undefined;
  readonly #files = new Map<string, Source & { readonly file: SdkFile }>();
  /** When each assertion first held, by its message. Null if it has not. */
  readonly #goals = new Map<string, { readonly atMs: number } | null>();
  #beganNs = Infinity;
  readonly #failures = new Set<string>();
  /** The nodes and programs that wrote an assertion. */
  readonly #writers = new Set<string>();
  readonly #warnings = new Map<string, string>();
  readonly #pending: HarnessNote[] = [];
  #record: ((note: HarnessNote) => void) | null = null;
  #timer: NodeJS.Timeout | undefined;
  #bytes = 0;
  #hasPrograms = false;
  /** Why some output was not checked. */
  #unchecked: string | undefined;

  constructor(clock: Clock, folder?: RunFolder, onSdkOutput?: ClusterSetup["onSdkOutput"]) {
    this.#clock = clock;
    this.#folder = onSdkOutput ? undefined : folder;
    const simulated = new Map<string, SdkLines>();
    onSdkOutput?.((name, text) => {
      const lines =
        simulated.get(name) ?? this.#linesOf({ name, kind: "start" }, `${SDK_FILE} of ${name}`);
      simulated.set(name, lines);
      lines.write(text);
    });
    if (this.#folder) this.#timer = setInterval(() => this.#poll(), POLL_MS).unref();
  }

  begin(record: (note: HarnessNote) => void): void {
    this.#record = record;
    this.#beganNs = this.#clock.now();
    this.#recordPending();
  }

  /** Follows the output of a template's program, until the returned function is called. */
  follow(name: string, folder: string): () => void {
    this.#hasPrograms = true;
    this.#add(folder, { name, kind: "program" });
    return () => this.#finish(folder);
  }

  /** What nodes assert while Faultline stops them is not part of the run. */
  stop(): void {
    clearInterval(this.#timer);
    this.#poll();
    for (const [folder, { kind }] of this.#files) if (kind !== "copy") this.#finish(folder);
  }

  /** Call this after the cluster has stopped, when the last copies have arrived. */
  close(): void {
    this.#findFiles();
    for (const [folder, { kind }] of this.#files) if (kind === "copy") this.#finish(folder);
    this.#recordPending();
    for (const [node, folder] of this.#nodeFolders()) {
      const starts = namesIn(folder);
      // Go without cgo cannot load the library, and still writes to the file.
      if (starts.includes(VOIDSTAR_MARK) && !this.#writers.has(node))
        this.#unchecked ??= `${node} has ${VOIDSTAR}, so its SDK does not write to the file that Faultline reads. Remove the library from the image, or pass --no-invariants`;
      if (starts.length > 0 && starts.every((start) => namesIn(join(folder, start)).length === 0))
        rmSync(folder, { recursive: true, force: true });
    }
    if (this.#hasPrograms && this.#writers.size === 0)
      this.#warn(
        "none",
        `No node or program reported an assertion. If they use an SDK, check that it is enabled and that ${VOIDSTAR} does not exist.`,
      );
    const unchecked = this.#unchecked;
    if (this.#goals.size + this.#warnings.size === 0 && !unchecked) return;
    const messages = [...this.#goals.keys()].sort();
    this.#record?.({
      note: "assertions",
      held: messages.filter((it) => this.#goals.get(it)),
      heldAtMs: messages.flatMap((it) => this.#goals.get(it)?.atMs ?? []),
      neverHeld: messages.filter((it) => !this.#goals.get(it)),
      warnings: [...this.#warnings.values()],
      ...(unchecked && { unchecked }),
    });
  }

  #poll(): void {
    this.#findFiles();
    for (const { file } of this.#files.values()) this.#read(file);
  }

  #nodeFolders(): readonly (readonly [node: string, folder: string])[] {
    const root = this.#folder?.nodesPath;
    return root ? namesIn(root).map((node) => [node, join(root, node, ASSERTIONS_FOLDER)]) : [];
  }

  #findFiles(): void {
    for (const [name, folder] of this.#nodeFolders())
      for (const start of namesIn(folder))
        if (/^\w+-\d+$/.test(start))
          this.#add(join(folder, start), { name, kind: start.replace(/-\d+$/, "") });
  }

  #add(folder: string, source: Source): void {
    if (this.#files.has(folder)) return;
    const path = join(folder, SDK_FILE);
    const lines = this.#linesOf(source, relative(this.#folder?.path ?? ".", path));
    this.#files.set(folder, { ...source, file: new SdkFile(path, lines) });
  }

  #finish(folder: string): void {
    const file = this.#files.get(folder)?.file;
    this.#files.delete(folder);
    while (file && this.#read(file));
    file?.lines.end();
    this.#recordPending();
  }

  /** Returns whether the file had new bytes. */
  #read(file: SdkFile): boolean {
    const before = this.#bytes;
    try {
      if (before <= MAX_MEBIBYTES * 2 ** 20) this.#bytes += file.read();
      else {
        this.#unchecked ??= `the output exceeded the limit of ${MAX_MEBIBYTES} MiB. Write only the first pass and the first failure of each assertion`;
        file.discard();
      }
    } catch (thrown) {
      this.#unchecked ??= messageOf(thrown);
    }
    return this.#bytes > before;
  }

  #linesOf(source: Source, file: string): SdkLines {
    return new SdkLines({
      onAssertion: (assertion) => this.#onAssertion(source, assertion),
      onMalformed: (line, problem, isAssertion) => {
        if (isAssertion) this.#unchecked ??= `${file} line ${line} ${problem}`;
        else
          this.#warn(
            "malformed",
            `Malformed lines of SDK output were skipped. The first, ${file} line ${line}, ${problem}`,
          );
      },
    });
  }

  #onAssertion(source: Source, assertion: SdkAssertion): void {
    this.#writers.add(source.name);
    const name = oneLine(assertion.message, MESSAGE_CHARS);
    const atMs = Math.max(0, Math.round((this.#clock.now() - this.#beganNs) / 1e6));
    const outcome = outcomeOf(assertion);
    if (outcome === "failed") this.#onFailure(source, name, assertion);
    else if (outcome === "declared" || this.#goals.get(name)) return;
    else if (this.#goals.size < MAX_MESSAGES || this.#goals.has(name))
      this.#goals.set(name, outcome === "held" ? { atMs } : null);
    else
      this.#warn(
        "many",
        `The limit of ${MAX_MESSAGES} different assertions was reached, so others were only checked for failures. Move values from messages to details.`,
      );
  }

  #onFailure({ kind, name: node }: Source, name: string, assertion: SdkAssertion): void {
    if (kind === "earlier") {
      this.#unchecked ??= `"${name}" had failed on ${node} before this run, and an SDK reports each failure only once. Run docker compose down, and start the project again`;
      return;
    }
    const { assert_type: type, details, location } = assertion;
    const values = JSON.stringify(details ?? {});
    const sdk = {
      isAboutIo: isAboutIo(name, values),
      isLate: kind === "copy",
      isProgram: kind === "program",
    };
    const key = `${node} ${name} ${sdk.isAboutIo && Math.floor(this.#clock.now() / REPEAT_NS)}`;
    if (this.#failures.has(key)) return;
    if (this.#failures.size >= MAX_FAILURES) {
      this.#unchecked ??= `the limit of ${MAX_FAILURES} failures was reached`;
      return;
    }
    this.#failures.add(key);
    const what =
      type === "always" ? `assertion "${name}" failed` : `unreachable code "${name}" was reached`;
    const line = location?.file
      ? `${oneLine(location.file, MESSAGE_CHARS)}:${location.begin_line}`
      : "an unknown line";
    const shown = values === "{}" ? "" : ` with ${oneLine(values, DETAIL_CHARS)}`;
    const message = `The ${what} ${sdk.isProgram ? "in" : "on"} ${node} at ${line}${shown}`;
    this.#pending.push({ note: "invariant", name, message, node, sdk });
    // In the simulator, this call is inside the node's own event.
    this.#clock.schedule(this.#clock.now(), () => this.#recordPending());
  }

  #warn(topic: string, message: string): void {
    if (!this.#warnings.has(topic)) this.#warnings.set(topic, message);
  }

  #recordPending(): void {
    if (this.#record) for (const note of this.#pending.splice(0)) this.#record(note);
  }
}

function namesIn(folder: string): readonly string[] {
  try {
    return existsSync(folder) ? readdirSync(folder) : [];
  } catch {
    // It is a plain file. Or the run folder was removed, which the history's writer reports.
    return [];
  }
}
