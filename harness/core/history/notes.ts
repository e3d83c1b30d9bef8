import { z } from "zod";
import { ioSiteSchema } from "../faults/io-sites.ts";
import { NEMESIS, NS_PER_MS, type TimeNs } from "../ids.ts";
import { type Overload, overloadSchema } from "../plans/overload.ts";
import type { JsonObject } from "../values/json.ts";
import { auditRangeSchema } from "./audit.ts";
import type { History } from "./history.ts";
import { LOG_ANOMALIES } from "./log-lines.ts";
import { logReportSchema } from "./log-reports.ts";
import { crashIn } from "./log-signatures.ts";
import type { Op } from "./op.ts";
import { type Stall, stallSchema } from "./stalls.ts";

/** The faults that a `mockService` injects by itself. */
export const MOCK_FAULTS = [
  "refuse",
  "delay",
  "lose-response",
  "error-after-effect",
  "rate-limit",
] as const;
export type MockFault = (typeof MOCK_FAULTS)[number];

/** A driver can take this long to notice that a node has exited. */
const CRASH_TO_EXIT_MS = 3_000;

const incidentSchema = z.object({
  node: z.string(),
  /**
   * `unheard`: the node responds, but no client can read its responses. `infrastructure`: the Docker daemon or the
   * network failed, through no fault of the node. `departure`: the simulator did something that the real system cannot do.
   * `refusal`: the node used an API that the simulator cannot run, and caught the error. `restarted`: see `supervised-exit`.
   */
  kind: z.enum([
    "exited",
    "restarted",
    "bad-output",
    "unheard",
    "unknown-destination",
    "infrastructure",
    "departure",
    "refusal",
  ]),
  /** What happened, with the offending line or the exit status. The node's last output follows the first line. */
  message: z.string(),
  /** The active fault that evidently caused it, such as a full disk or an OOM kill. Absent if unknown. */
  cause: z.string().exactOptional(),
  /** How the node ended, such as `exited with status 1`. */
  how: z.string().exactOptional(),
  /** The start of the error that ended a simulated node. */
  uncaught: z.string().exactOptional(),
});

/** An unplanned failure of a node. */
export type Incident = Readonly<z.infer<typeof incidentSchema>>;

const socketRemarkSchema = z.object({ node: z.string(), atNs: z.number(), text: z.string() });
/** Something that a simulated socket did without a fault, such as a short send. */
export type SocketRemark = Readonly<z.infer<typeof socketRemarkSchema>>;

const firstStartSchema = z.object({
  node: z.string(),
  /** Each crash, such as `lost power before fsync("/data/log")`, and what it lost. */
  crashes: z
    .array(z.object({ text: z.string(), losses: z.array(z.string()).readonly() }))
    .readonly(),
  /** Present if this node or another one then did not start. */
  failure: z.object({ node: z.string(), error: z.string() }).exactOptional(),
});

/** The crashes of a node before it was first ready. */
export type FirstStart = Readonly<z.infer<typeof firstStartSchema>>;

const noteSchema = z.discriminatedUnion("note", [
  /** The start of the run in Unix milliseconds, used to align node logs with the history. */
  z.object({
    note: z.literal("began"),
    realtimeMs: z.number(),
    /** The run started the servers itself, so they have no data of earlier runs. */
    isNewCluster: z.boolean().exactOptional(),
  }),
  /** The clients will overload the system. The note comes first, so that it does not affect the timing of the run. */
  overloadSchema.extend({ note: z.literal("overload") }),
  incidentSchema.extend({ note: z.literal("incident") }),
  firstStartSchema.extend({ note: z.literal("first-start") }),
  /** A node logged a crash, or a line that matches one of the user's patterns. */
  z.object({
    note: z.literal("log"),
    node: z.string(),
    anomaly: z.enum(LOG_ANOMALIES),
    line: z.string(),
    /** The next lines of the same log. */
    following: z.array(z.string()),
    /** What the whole report of a sanitizer or of a recovered panic says. */
    report: logReportSchema.exactOptional(),
    /** The user's pattern that matched. */
    pattern: z.string().exactOptional(),
    /** True if the log was read only after the run, so that the time of the line is unknown. */
    isLate: z.boolean().exactOptional(),
  }),
  /** The application called a mock. `repeated`: the idempotency key was known, so the call had no effect. */
  z.object({
    note: z.literal("call"),
    role: z.string(),
    /** What the workload's `idOf` returned. */
    task: z.string().nullable(),
    method: z.string(),
    path: z.string(),
    /** The start of the body. Headers are not recorded, because they carry credentials. */
    body: z.string(),
    idempotencyKey: z.string().exactOptional(),
    status: z.number(),
    outcome: z.enum(["performed", "repeated", "refused"]),
    fault: z.enum(MOCK_FAULTS).exactOptional(),
  }),
  /** A simulated node crashed, and `restartOnExit` starts it again. */
  incidentSchema.extend({ note: z.literal("supervised-exit") }),
  /** A request of the last operation of `process` succeeded after its timeout. `value` is left out unless it is a scalar. */
  z.object({
    note: z.literal("late-response"),
    process: z.number(),
    request: z.string(),
    value: z.union([z.boolean(), z.number(), z.string()]).exactOptional(),
  }),
  /** `node` was seen to become a leader. `isChange` is false for the leaders that the run started with. */
  z.object({ note: z.literal("leader"), node: z.string(), isChange: z.boolean() }),
  /** `node` was a leader, and has stepped down or is down. A paused or silent leader gets no such note. */
  z.object({ note: z.literal("not-leader"), node: z.string() }),
  /** An error in the harness itself. */
  z.object({ note: z.literal("problem"), message: z.string() }),
  /** An invariant of the system was violated after an event on `node`. */
  z.object({
    note: z.literal("invariant"),
    name: z.string(),
    message: z.string(),
    node: z.string(),
    /**
     * Present for an assertion of an Antithesis SDK, which does not end the run. `isLate`: it was read from a copy, some
     * time after it failed. `isProgram`: `node` is a program of a test template.
     */
    sdk: z
      .object({ isAboutIo: z.boolean(), isLate: z.boolean(), isProgram: z.boolean() })
      .exactOptional(),
  }),
  /** The messages of the SDK assertions that the run saw. `unchecked` says why a failure may have been missed. */
  z.object({
    note: z.literal("assertions"),
    held: z.array(z.string()),
    /** When each of those first held. */
    heldAtMs: z.array(z.number()).exactOptional(),
    neverHeld: z.array(z.string()),
    warnings: z.array(z.string()),
    unchecked: z.string().exactOptional(),
  }),
  /** The programs of the test template that this run uses, and the final programs that other seeds use. */
  z.object({
    note: z.literal("template"),
    programs: z.array(z.string()),
    unchosen: z.array(z.string()).exactOptional(),
  }),
  /** The liveness phase starts: the `core` nodes are healed and must make progress, while the others stay faulty. */
  z.object({ note: z.literal("liveness"), core: z.array(z.string()) }),
  /** Progress is not required, because too many nodes are permanently corrupted. */
  z.object({ note: z.literal("liveness-not-owed"), damaged: z.array(z.string()) }),
  /** The healed nodes made no progress. `waitingFor` describes what is missing and the state of each node. */
  z.object({ note: z.literal("stall"), waitingFor: z.string() }),
  /** A transaction held keys on `node` while it waited for its outcome from another node. See `core/verdicts/blocking.ts`. */
  z.object({
    note: z.literal("blocked"),
    node: z.string(),
    id: z.string(),
    keys: z.array(z.string()).readonly(),
    waitingFor: z.string(),
    fromNs: z.number(),
    /** Null if the wait lasted until the end of the run. */
    toNs: z.number().nullable(),
  }),
  /** Healing was not enough, so the system's `recover` hook ran. `why` says what was wrong. */
  z.object({ note: z.literal("recover-hook"), why: z.string() }),
  /** The system has not recovered yet, so the simulator keeps probing it. */
  z.object({ note: z.literal("recovery-wait") }),
  /** That wait ended with these nodes down, and these operation types failing. `index` is the latest attempt. */
  z.object({
    note: z.literal("unrecovered"),
    waitedMs: z.number(),
    /** False if the wait was cut short, because it took too much CPU time. */
    isLongEnough: z.boolean(),
    /** Whether the system had served these types, and now executes nothing at all. */
    hasStopped: z.boolean(),
    nodes: z.array(z.string()),
    requests: z.array(
      z.object({ type: z.string(), node: z.string().exactOptional(), index: z.number() }),
    ),
  }),
  /** After a fault, the whole cluster, some nodes or their replicas did not work again. No fault follows. */
  z.object({
    note: z.literal("stuck"),
    kind: z.enum(["cluster", "node", "replica"]),
    nodes: z.array(z.string()),
    /** Present if the nodes failed only these operation types. */
    types: z.array(z.string()).exactOptional(),
    waitedMs: z.number(),
    error: z.string(),
  }),
  /** After an episode, replicas had different values for `waitedMs`, although each had applied a later write. */
  z.object({
    note: z.literal("diverged"),
    /** The first of `keyCount` such keys, and its value on each node. */
    key: z.string(),
    values: z.record(z.string(), z.number().nullable()),
    keyCount: z.number(),
    waitedMs: z.number(),
  }),
  /** The final reads start. All earlier operations have completed. */
  z.object({ note: z.literal("final-phase") }),
  /** What the audit found in a node's own copy of the data, or the error that ended the audit there. */
  z.object({
    note: z.literal("audit"),
    node: z.string(),
    ranges: z.array(auditRangeSchema),
    error: z.string().exactOptional(),
    /** With an error: the node is not running. */
    isDown: z.literal(true).exactOptional(),
    /** No node has accepted a write since this one's restart. */
    isReadOnly: z.literal(true).exactOptional(),
  }),
  /** All replicas have been audited. */
  z.object({ note: z.literal("audit-end") }),
  /** The workload stopped before the time limit, because a longer history could not have been checked. */
  z.object({ note: z.literal("memory-short"), hint: z.string() }),
  /** The user stopped the run. Only cleanup follows. */
  z.object({ note: z.literal("interrupted") }),
  /** The last line of every completed run. If it is missing, the controller crashed. */
  z.object({
    note: z.literal("finished"),
    messages: z
      .object({
        sent: z.number(),
        delivered: z.number(),
        dropped: z.number(),
        /** The sent messages that were neither from nor to a client. */
        betweenServers: z.number().exactOptional(),
      })
      .nullable(),
    /** How much of the nodes' logs was checked. Present if the user gave patterns, or if a part was skipped. */
    logs: z.object({ lines: z.number(), skippedBytes: z.number() }).exactOptional(),
    socketRemarks: z.array(socketRemarkSchema).readonly().exactOptional(),
    /** What the simulator could not show about the programs that ran. */
    limits: z
      .array(z.object({ message: z.string(), hint: z.string().exactOptional() }))
      .exactOptional(),
    ioSites: z.array(ioSiteSchema).readonly().exactOptional(),
    /** Present if the programs had code sites. */
    stalls: z.array(stallSchema).readonly().exactOptional(),
    /** See `Cluster.stopCount`. The start lasts until all nodes are ready. */
    stops: z.object({ start: z.number(), total: z.number() }).exactOptional(),
    /** A hash of all events of the run, if the driver is deterministic. */
    hash: z.string().exactOptional(),
  }),
]);

/**
 * An event of the run that is not an operation. It is stored in the history as a nemesis line whose `f` is the kind of
 * note, so it survives a crash and is available when the file is checked again.
 */
export type HarnessNote = z.infer<typeof noteSchema>;

/** The history line for a note, without index and time. */
export function noteOp(note: HarnessNote): Omit<Op, "index" | "time"> {
  return { process: NEMESIS, type: "info", f: note.note, value: note as JsonObject };
}

export function harnessNotes(history: History): readonly HarnessNote[] {
  return notedLines(history).map(({ note }) => note);
}

/** Whether a node exited although no fault stopped it. */
export function hasCrashed(history: History): boolean {
  return harnessNotes(history).some(
    (it) => it.note === "incident" && it.kind === "exited" && it.cause === undefined,
  );
}

/** The lines of the crash that a node logged as it exited. Either note can come first. */
export function crashLoggedAt(history: History, node: string, exitNs: TimeNs): readonly string[] {
  const { note } =
    notedLines(history).find(
      ({ note, op }) =>
        note.note === "log" &&
        note.node === node &&
        note.anomaly !== "log-pattern" &&
        // A node survives most reports.
        (note.report === undefined || crashIn(note.line) !== null) &&
        Math.abs(op.time - exitNs) < CRASH_TO_EXIT_MS * NS_PER_MS,
    ) ?? {};
  return note?.note === "log" ? [note.line, ...note.following] : [];
}

export function stuckIn(history: History) {
  const { note, op } = notedLines(history).find((it) => it.note.note === "stuck") ?? {};
  return op && note?.note === "stuck" ? { ...note, index: op.index } : undefined;
}

/** The overload of a history, with its start and end. Null if there is none. */
export function overloadIn(
  history: History,
): (Overload & { readonly fromNs: TimeNs; readonly toNs: TimeNs }) | null {
  const overload = harnessNotes(history).find((it) => it.note === "overload");
  if (overload === undefined) return null;
  const fromNs = overload.windowMs * NS_PER_MS;
  return { ...overload, fromNs, toNs: fromNs + overload.durationMs * NS_PER_MS };
}

/** The notes of a history, each with its line. */
export function notedLines(history: History): readonly { op: Op; note: HarnessNote }[] {
  return history.view(notesIn);
}

function notesIn({ nemesisOps }: History): readonly { op: Op; note: HarnessNote }[] {
  return nemesisOps.flatMap((op) => {
    const note = harnessNote(op);
    return note ? [{ op, note }] : [];
  });
}

export function harnessNote({ value }: Op): HarnessNote | null {
  if (typeof value !== "object" || value === null || !("note" in value)) return null;
  const parsed = noteSchema.safeParse(value);
  return parsed.success ? parsed.data : null;
}

/** Whether the note is a violation that ended its run. */
export function haltsRun(note: HarnessNote | null): boolean {
  return note?.note === "invariant" && note.sdk === undefined;
}

export function divergenceIn(history: History) {
  return harnessNotes(history).find((it) => it.note === "diverged");
}

/** Undefined unless the programs had code sites. */
export function stallsIn(history: History): readonly Stall[] | undefined {
  return harnessNotes(history).find((it) => it.note === "finished")?.stalls;
}
