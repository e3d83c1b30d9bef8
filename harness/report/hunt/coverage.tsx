import { countText } from "../../core/text/numbers.ts";
import { Notes } from "../html/parts.tsx";
import { linearScale, niceTicks } from "../html/svg/scale.ts";
import { NumberCell, Table } from "../html/table.tsx";

export interface Coverage {
  /** All workloads and faults that the hunt could use, including those that it never did. */
  readonly workloads: readonly string[];
  readonly faults: readonly string[];
  /** The workloads that ran in each phase of each run, and the faults that took effect in it. */
  readonly phases: readonly Pick<Coverage, "workloads" | "faults">[];
  /** The number of distinct behaviors seen so far, in time order. */
  readonly curve: readonly { readonly atMs: number; readonly total: number }[];
  readonly tookMs: number;
}

const NO_FAULT = "no fault";
const PLOT = { left: 56, right: 970, top: 12, bottom: 190 };

export function CoverageGrid({ faults, phases, workloads }: Coverage) {
  const columns = [NO_FAULT, ...faults];
  const cell = (workload: string, fault: string) => {
    const { length } = phases
      .filter((it) => it.workloads.includes(workload))
      .filter((it) => (it.faults.length > 0 ? it.faults : [NO_FAULT]).includes(fault));
    return (
      <NumberCell key={fault} name={fault} isWarning={length === 0}>
        {countText(length)}
      </NumberCell>
    );
  };
  return (
    <div class="hunt-grid">
      <Table
        caption="The number of phases in which each workload ran under each fault"
        columns={["Workload", ...columns.map((it) => `#${it}`)]}
      >
        {workloads.map((workload) => (
          <tr key={workload}>
            <th scope="row" class="whole">
              {workload}
            </th>
            {columns.map((fault) => cell(workload, fault))}
          </tr>
        ))}
      </Table>
    </div>
  );
}

export function BehaviorCurve({ curve, tookMs }: Coverage) {
  const last = curve.at(-1);
  if (last === undefined) return null;
  const { bottom, left, right, top } = PLOT;
  const x = linearScale(0, tookMs, left, right);
  const y = linearScale(0, last.total, bottom, top);
  const steps = curve.map(({ atMs, total }) => `H${x(atMs)}V${y(total)}`).join("");
  const ticks = (to: number, count: number) => niceTicks(0, to, count).filter(Number.isInteger);
  return (
    <>
      <h3>New behavior over time</h3>
      <div class="drawing">
        <svg viewBox="0 0 1000 215" role="img" aria-label={`${last.total} behaviors in all`}>
          {ticks(last.total, 5).map((total) => (
            <g key={total}>
              <path class="grid" d={`M${left} ${y(total)}H${right}`} />
              <text class="tick" x={left - 8} y={y(total) + 4} text-anchor="end">
                {countText(total)}
              </text>
            </g>
          ))}
          {ticks(tookMs / 1_000, 10).map((at) => (
            <text key={at} class="tick" x={x(at * 1_000)} y={bottom + 18} text-anchor="middle">
              {at} s
            </text>
          ))}
          <path class="placement-line" d={`M${left} ${bottom}${steps}H${right}`} />
        </svg>
      </div>
      <Notes
        notes={[
          "The curve counts distinct behaviors, such as kinds of log lines and I/O sites. If it still rises at the end, raise --budget.",
        ]}
      />
    </>
  );
}
