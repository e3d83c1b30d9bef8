import { type Checker, defineChecker, type Operation, type Violation } from "faultline";
import { opRef, text } from "faultline/parts";
import { type Audit, type Result, WALLETS } from "./client.ts";
import type { Command, State } from "./wallet.mjs";

const ANOMALIES = {
  "version-conflict": "Two commands were acknowledged with the same version of a stream.",
  "lost-event": "The event of an acknowledged command is not in the log at its version.",
  "unexpected-event": "The log has an event that no command can have appended, or has it twice.",
  overdraft: "A payment was accepted although the wallet had too little money.",
  "wrong-state": "The command side returned a state that a replay of the events does not give.",
  "wrong-projection": "The projection returned a state that a replay of the events does not give.",
  "stale-state": "The command side missed an event that a client had already seen.",
  "stale-view": "The projection missed an event that a client had already seen.",
  "view-went-back": "The projection returned an earlier version than it had returned before.",
} as const;
type Anomaly = keyof typeof ANOMALIES;

/** The models that hold although the projection lags. */
const LAGGING_MODELS: readonly string[] = ["monotonic-reads", "no-lost-writes", "convergence"];

/** A successful operation, and the state that it returned. */
interface Seen extends State {
  readonly operation: Operation;
  readonly wallet: string;
  readonly kind: "append" | "load" | "view";
  readonly start: number;
  readonly end: number;
}

/** For each wallet and version, from 1: the command that made the event, and the balance after it. */
type Replay = Map<string, { readonly command: Operation | undefined; readonly balance: number }[]>;

/**
 * Replays the final log, and compares every state that a client saw with the replay at the same version. The amounts come
 * from the clients' commands, so the check shares no code with the services.
 */
export function replayChecker(claimed: readonly string[]): Checker {
  return {
    name: "replay",
    anomalies: ANOMALIES,
    async check(history, budget) {
      const { operations } = history;
      const read = operations.findLast((it) => it.invoke.f === "audit" && isOk(it));
      if (read === undefined)
        return { valid: "unknown", reason: "No audit succeeded, so there is no log to replay." };
      const audit = read.completion?.value as Audit;
      const seen = operations.filter((it) => it.invoke.f !== "audit" && isOk(it)).map(seenIn);
      const wrong = [...conflicts(seen)];
      const replay = replayOf(audit, operations, (it) =>
        wrong.push({ ...it, operations: [...it.operations, read] }),
      );
      wrong.push(...mismatches(seen, replay), ...finalMismatches(audit, read, replay));
      const { late, maxEventsBehind } = lateness(seen);
      const isAllowed = ({ anomaly }: Violation): boolean =>
        anomaly === "stale-view" && !claimed.includes("linearizable");
      const found = [...wrong, ...late.filter((it) => !isAllowed(it))];
      const checker = defineChecker({ name: "replay", violations: () => found });
      const result = await checker.check(history, budget);
      const details = {
        events: audit.log.length,
        views: seen.filter(({ kind }) => kind === "view").length,
        staleViews: late.filter(({ anomaly }) => anomaly === "stale-view").length,
        maxEventsBehind,
        ...(result.valid === true && {
          models: Object.fromEntries([
            ["linearizable", late.length === 0],
            ...LAGGING_MODELS.map((model) => [model, true]),
          ]),
          brokenBy: { linearizable: "stale-view" },
        }),
      };
      const unchecked = claimed.filter((it) => late.length > 0 && !LAGGING_MODELS.includes(it));
      const reason =
        audit.log.length === 0
          ? "No event was appended, so nothing was tested."
          : unchecked.length > 0 &&
            `Some views were stale, and this checker cannot decide ${unchecked.join(" or ")}.`;
      if (result.valid === true && reason)
        return {
          valid: "unknown",
          reason,
          details: { ...details, isIdle: audit.log.length === 0 },
        };
      const lag = `${details.staleViews} of ${details.views} views were stale, by up to ${maxEventsBehind} ${maxEventsBehind === 1 ? "event" : "events"}`;
      return { ...result, details, measurements: [{ name: "projection lag", text: lag }] };
    },
  };
}

function isOk({ completion }: Operation): boolean {
  return completion?.type === "ok";
}

function seenIn(operation: Operation): Seen {
  const { completion, invoke } = operation;
  const { balance, outcome, version } = (completion?.value ?? {}) as Result;
  const kind = invoke.f === "view" ? "view" : outcome === "appended" ? "append" : "load";
  const { wallet } = invoke.value as Command;
  return {
    operation,
    wallet,
    kind,
    version,
    balance,
    start: invoke.index,
    end: completion?.index ?? 0,
  };
}

function* conflicts(seen: readonly Seen[]): Generator<Violation> {
  const winners = new Map<string, Seen>();
  for (const append of seen.filter(({ kind }) => kind === "append")) {
    const place = `version ${append.version} of ${append.wallet}`;
    const first = winners.get(place);
    if (first === undefined) winners.set(place, append);
    else {
      const message = text`The commands at ${opRef(first.end)} and ${opRef(append.end)} were both acknowledged as ${place}.`;
      yield violation("version-conflict", message, first, append);
    }
  }
}

function replayOf(
  audit: Audit,
  operations: readonly Operation[],
  report: (violation: Violation) => void,
): Replay {
  const commands = new Map(
    operations
      .filter(({ invoke: { f } }) => f === "deposit" || f === "pay")
      .filter((it) => (isOk(it) ? seenIn(it).kind === "append" : it.completion?.type !== "fail"))
      .map((it) => [(it.invoke.value as Command).id, it]),
  );
  const replay: Replay = new Map(WALLETS.map((wallet) => [wallet, []]));
  for (const { id, version, wallet } of audit.log) {
    const stream = replay.get(wallet) ?? [];
    const command = commands.get(id);
    commands.delete(id);
    const { cents = 0, wallet: target } = (command?.invoke.value ?? {}) as Partial<Command>;
    const balance = (stream.at(-1)?.balance ?? 0) + (command?.invoke.f === "pay" ? -cents : cents);
    stream.push({ command, balance });
    const event = `The event of command ${id}, at version ${version} of ${wallet},`;
    if (command === undefined || target !== wallet || version !== stream.length) {
      const message = `${event} is a duplicate, is out of place, or belongs to no command that can have succeeded.`;
      report({ anomaly: "unexpected-event", message, operations: [] });
    } else if (balance < 0 && command.invoke.f === "pay")
      report({
        anomaly: "overdraft",
        message: `${event} leaves ${balance} cents.`,
        operations: [command],
      });
  }
  return replay;
}

function* mismatches(seen: readonly Seen[], replay: Replay): Generator<Violation> {
  for (const it of seen) {
    const { end, kind, operation, version, wallet } = it;
    const event = replay.get(wallet)?.[version - 1];
    const subject = text`The ${operation.invoke.f} at ${opRef(end)}`;
    if (kind === "append" && event?.command !== operation) {
      const message = text`${subject} was acknowledged as version ${version} of ${wallet}, but the log has ${event ? "another" : "no"} event there.`;
      yield violation("lost-event", message, it);
      continue;
    }
    const problem =
      (event?.command?.invoke.index ?? 0) > end
        ? "the command of that version had not been sent yet"
        : differenceOf(it, replay.get(wallet) ?? []);
    if (problem !== null)
      yield violation(
        kind === "view" ? "wrong-projection" : "wrong-state",
        text`${subject} returned ${describe(wallet, it)}, but ${problem}.`,
        it,
      );
  }
}

/** At the end, the command side and the projection must both have the last version. */
function* finalMismatches(audit: Audit, read: Operation, replay: Replay): Generator<Violation> {
  const sides = [
    ["wrong-state", "command side", audit.states],
    ["wrong-projection", "projection", audit.views],
  ] as const;
  for (const [anomaly, side, states] of sides)
    for (const [wallet, stream] of replay) {
      const state = states[wallet] ?? { version: 0, balance: 0 };
      const problem =
        state.version < stream.length
          ? `the stream has ${stream.length} events`
          : differenceOf(state, stream);
      const message = `At the end, the ${side} has ${describe(wallet, state)}, but ${problem}.`;
      if (problem !== null) yield { anomaly, message, operations: [read] };
    }
}

function differenceOf(
  { balance, version }: State,
  stream: readonly Pick<State, "balance">[],
): string | null {
  if (version > stream.length) return `the stream has only ${stream.length} events`;
  const replayed = stream[version - 1]?.balance ?? 0;
  return balance === replayed ? null : `a replay up to that version gives ${replayed} cents`;
}

/** Versions order the states of a wallet. The wallet is linearizable if that order agrees with real time. */
function lateness(seen: readonly Seen[]): { late: readonly Violation[]; maxEventsBehind: number } {
  const newest = new Map<string, Seen>();
  const completions = seen.toSorted((a, b) => b.end - a.end);
  const late: Violation[] = [];
  let maxEventsBehind = 0;
  for (const it of seen) {
    for (let done = completions.at(-1); done && done.end < it.start; done = completions.at(-1)) {
      completions.pop();
      for (const key of [done.wallet, `${done.kind} ${done.wallet}`])
        if (done.version > (newest.get(key)?.version ?? 0)) newest.set(key, done);
    }
    const known = newest.get(it.wallet);
    const behind = (known?.version ?? 0) - (it.kind === "append" ? it.version - 1 : it.version);
    if (known === undefined || behind <= 0) continue;
    const view = newest.get(`view ${it.wallet}`);
    if (it.kind !== "view") late.push(missed("stale-state", it, known));
    else if (view && view.version > it.version) late.push(missed("view-went-back", it, view));
    else late.push(missed("stale-view", it, known));
    if (it.kind === "view") maxEventsBehind = Math.max(maxEventsBehind, behind);
  }
  return { late, maxEventsBehind };
}

function missed(anomaly: Anomaly, it: Seen, earlier: Seen): Violation {
  const message = text`The ${it.operation.invoke.f} at ${opRef(it.end)} returned version ${it.version} of ${it.wallet}, but version ${earlier.version} was returned at ${opRef(earlier.end)}, before it started.`;
  return violation(anomaly, message, earlier, it);
}

function describe(wallet: string, { balance, version }: State): string {
  return `${balance} cents for version ${version} of ${wallet}`;
}

function violation(anomaly: Anomaly, message: Violation["message"], ...seen: Seen[]): Violation {
  return { anomaly, message, operations: seen.map(({ operation }) => operation) };
}
