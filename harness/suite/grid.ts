import type { NightCell } from "./judge-night.ts";

/** What became of each pair of workload and faults. */
export interface Grid {
  /** Faults, as the suite names them. */
  readonly columns: readonly string[];
  readonly rows: readonly {
    /** The workload; with all that cells are told apart by, where that is more. */
    readonly name: string;
    readonly cells: readonly string[];
  }[];
}

/** Null: the night tries no two workloads under two kinds of faults. Canaries and known seeds stand beside it. */
export function gridOf(cells: readonly NightCell[]): Grid | null {
  const planned = cells.filter(({ task }) => task.id === task.cell.id && task.cell.bug === null);
  const columns = unique(planned.map(({ task }) => task.cell.nemesis ?? "default"));
  const workloads = unique(planned.map(({ task }) => task.cell.workload));
  if (columns.length < 2 || workloads.length < 2) return null;
  const names = unique(planned.map(rowOf));
  const isByWorkload = names.length === workloads.length;
  const rows = names.map((name) => {
    const own = planned.filter((cell) => rowOf(cell) === name);
    const workload = own[0]?.task.cell.workload ?? "default";
    const cellUnder = (column: string) =>
      own.find(({ task }) => (task.cell.nemesis ?? "default") === column);
    return {
      name: isByWorkload ? workload : name,
      cells: columns.map((column) => textOf(cellUnder(column))),
    };
  });
  return { columns, rows };
}

/** Its name without the faults. */
function rowOf({ task: { cell } }: NightCell): string {
  return cell.id.replace(`/${(cell.nemesis ?? "default").replaceAll(",", "+")}/`, "/");
}

function textOf(cell: NightCell | undefined): string {
  // Most of a night with servers: words there would hide the rest.
  if (cell === undefined) return "-";
  const { line, standing } = cell;
  if (line === null) return "no time left";
  const { outcome, isExpected, result } = line;
  if (outcome === "passed") return isExpected ? "broken, as known" : `held (${result.ops.ok})`;
  if (outcome === "violation") return standing === "quarantined" ? "in quarantine" : "BROKEN";
  return outcome === "infrastructure" ? "trouble" : "unknown";
}

function unique<T>(values: readonly T[]): readonly T[] {
  return [...new Set(values)];
}
