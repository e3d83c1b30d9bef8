import { assertNever } from "../../core/assert.ts";
import type { PartitionSides } from "../../core/faults/partition-sides.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { countText, durationText, shareText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import type { Ladder } from "../../core/verdicts/ladder.ts";

/** Describes minority and majority availability, the resulting CAP class, and any claimed models. */
export function partitionSidesText(sides: PartitionSides, ladder: Ladder | null): string {
  const { majority, minority, underPartition } = sides;
  const claimed = ladder?.rungs.flatMap(({ isClaimed, model }) => (isClaimed ? [model] : [])) ?? [];
  const claims = claimed.length === 0 ? "" : `; claims ${claimed.join(", ")}`;
  return `minority ${okRatioText(minority)} ok, majority ${okRatioText(majority)} ok: ${availabilityClassText(underPartition)}${claims}`;
}

/** Describes latency without partitions, and whether operations waited for other nodes (PACELC). */
export function unpartitionedLatencyText({ withoutCut }: PartitionSides): string | null {
  const { medianMs, roundTrips, stand } = withoutCut;
  const medians = Object.entries(medianMs).map(([f, ms]) => {
    const count = roundTrips?.[f];
    const trips = count === undefined ? "" : ` (${count.toFixed(1)} round trips between nodes)`;
    return `${oneLine(f, 30)} ${durationText(ms * NS_PER_MS)}${trips}`;
  });
  return medians.length === 0 ? null : `median ${medians.join(", ")}: ${latencyText(stand)}`;
}

function latencyText(stand: PartitionSides["withoutCut"]["stand"]): string {
  switch (stand) {
    case "low latency":
      return "operations do not wait for other nodes (PACELC: EL)";
    case "consistent":
      return "operations wait for other nodes (PACELC: EC)";
    case "partly low latency":
      return "some operations wait for other nodes";
    case "not measured":
      return "rerun with --latency 20 to see whether operations wait for other nodes";
    default:
      return assertNever(stand);
  }
}

function okRatioText({ asked, ok }: PartitionSides["majority"]): string {
  return `${countText(ok)} of ${countText(asked)} (${shareText(ok, asked)})`;
}

/** Describes availability only. The consistency checkers decide whether the responses were consistent. */
function availabilityClassText(stand: PartitionSides["underPartition"]): string {
  switch (stand) {
    case "available":
      return "available (AP)";
    case "consistent":
      return "not available (CP)";
    case "partly available":
      return "partly available";
    case "not measured":
      return "too few operations to classify";
    default:
      return assertNever(stand);
  }
}
