import { opRef, type Text, text } from "../../../core/verdicts/text.ts";
import { showJson, showObserved } from "../input/show.ts";
import { FAIL } from "../input/transaction-history.ts";
import { fits, Lookup, type Observed } from "./predicate.ts";
import {
  isInstalled,
  type Row,
  type RowTransaction,
  type RowVersion,
  type Table,
} from "./table.ts";

type Span = Pick<RowTransaction, "invokedAt" | "completedAt">;
type Reader = Span & { readonly name: string; readonly isFresh: boolean };
export type Report = (anomaly: string, spans: readonly Span[], describe: () => Text) => void;

/** Whether a row has a concurrent or indeterminate write. A scan without a snapshot may then miss it, or meet it twice. */
export function isChanging({ versions }: Row, { completedAt, invokedAt }: Span): boolean {
  return versions.some(
    ({ writer }) =>
      writer !== null && writer.invokedAt < completedAt && writer.completedAt > invokedAt,
  );
}

/** An operation during which a version was the current one. */
interface Sighting {
  readonly version: RowVersion;
  readonly by: RowTransaction;
}

/** Tracks by when each version had certainly been overwritten. */
export class Lifetimes {
  readonly #table: Table;
  readonly #hasDirtyReads: boolean;
  readonly #report: Report;
  /** By row: the versions that may still be current, and by when each had taken effect. */
  readonly #current = new Map<Row, Map<RowVersion, number>>();
  readonly #successors = new Map<RowVersion, Sighting>();

  constructor(table: Table, hasDirtyReads: boolean, report: Report) {
    this.#table = table;
    this.#hasDirtyReads = hasDirtyReads;
    this.#report = report;
  }

  /** Call this in the order of completion. */
  saw(version: RowVersion, by: RowTransaction): void {
    const { row } = version;
    if (version.writer === null || this.#successors.has(version)) return;
    const current = this.#current.get(row) ?? new Map([[row.versions[0], -1]]);
    this.#current.set(row, current);
    for (const [other, since] of current) {
      if (other === version || since > by.invokedAt) continue;
      this.#successors.set(other, { version, by });
      current.delete(other);
    }
    if (!current.has(version)) current.set(version, by.completedAt);
  }

  /** Reports a read that no version explains. Returns the version that it saw, if only one is possible. */
  check(reader: Reader, row: Row, observed: Observed): RowVersion | null {
    const isAbsent = fits(observed, null);
    // A stale read can be older than the preload.
    if (isAbsent && !reader.isFresh) return null;
    const isOwn = ({ writer }: RowVersion) => writer?.invokedAt === reader.invokedAt;
    const fitting = this.#table
      .candidates(row, observed)
      .filter((it) => fits(observed, it.value) && !(observed instanceof Lookup && isOwn(it)));
    const sent = fitting.filter(({ writer }) => (writer?.invokedAt ?? -1) < reader.completedAt);
    const written = sent.filter(
      (it) =>
        isInstalled(it) || (this.#hasDirtyReads && !(reader.isFresh && !isChanging(row, reader))),
    );
    const endOf = (version: RowVersion) =>
      this.#successors.get(version)?.by.completedAt ?? Infinity;
    const [first, second] = written.filter((it) => !reader.isFresh || endOf(it) > reader.invokedAt);
    if (first !== undefined) return second === undefined ? first : null;
    const report = (anomaly: string, why: Text, other?: Span | null) => {
      const found = showObserved(`row ${showJson(row.key)}`, observed);
      this.#report(
        anomaly,
        other ? [reader, other] : [reader],
        () => text`${reader.name} at ${opRef(reader.invokedAt)} ${found}, ${why}`,
      );
      return null;
    };
    const [last] = written.sort((a, b) => endOf(b) - endOf(a));
    const successor = last && this.#successors.get(last);
    if (successor !== undefined) {
      const { by, version } = successor;
      const anomaly = isAbsent
        ? "missing-row"
        : version.value === null
          ? "resurrected-row"
          : "stale-read";
      const event = by === version.writer ? "acknowledged" : "read";
      return report(
        anomaly,
        text`but the ${writeText(version)} had been ${event} at ${opRef(by.completedAt)}`,
        by,
      );
    }
    if (isAbsent)
      return report("missing-row", "but the row was preloaded and no write had removed it");
    const writer = sent[0]?.writer;
    if (!writer) return report("thin-air-read", "which no client had written");
    return writer.outcome === FAIL
      ? report("aborted-read", text`but that write failed at ${opRef(writer.completedAt)}`, writer)
      : report(
          "G1b",
          text`but the transaction at ${opRef(writer.invokedAt)} overwrote that value before it committed`,
          writer,
        );
  }
}

export function writeText({ f, value }: RowVersion): string {
  return f === "delete" ? f : `${f === "insert" ? "insert of" : "update to"} ${showJson(value)}`;
}
