import { z } from "zod";
import type { Body } from "./message.ts";
import type { NodeDisk } from "./node-disk.ts";
import { NO_SKEW, type SkewedClock } from "./skewed-clock.ts";

/**
 * Control requests that the host handles itself instead of passing them to the node program:
 *
 *     faultline.clock {offsetMs?, driftPpm?}  -> faultline.clock_ok {realtimeMs, monotonicMs}, as the program sees them.
 *                                                If either argument is given, the wall clock's skew is set first.
 *     faultline.disk {full?}                  -> faultline.disk_ok {full, writable}. `full` makes all later writes fail.
 *                                                `writable` is the result of a test write.
 *     faultline.stall {afterSyncs}            -> faultline.stall_ok. Only that many more syncs complete.
 */
export class HostControls {
  readonly #clock: SkewedClock;
  readonly #disk: Pick<NodeDisk, "space" | "canWrite" | "stall">;

  constructor(clock: SkewedClock, disk: Pick<NodeDisk, "space" | "canWrite" | "stall">) {
    this.#clock = clock;
    this.#disk = disk;
  }

  /** Handles a control request. Returns null for any other request, which goes to the program. */
  answer(request: Body): Body | null {
    switch (request.type) {
      case "faultline.clock":
        return this.#handleClock(request);
      case "faultline.disk":
        return this.#handleDisk(request);
      case "faultline.stall":
        return this.#handleStall(request);
      default:
        return null;
    }
  }

  #handleClock(request: Body): Body {
    const parsed = clockSchema.safeParse(request);
    if (!parsed.success) return malformed(parsed.error);
    const { offsetMs, driftPpm } = parsed.data;
    if (offsetMs !== undefined || driftPpm !== undefined)
      this.#clock.skew({ ...NO_SKEW, ...parsed.data });
    const [realtimeMs, monotonicMs] = [this.#clock.realtime(), this.#clock.monotonic()];
    return { type: "faultline.clock_ok", realtimeMs, monotonicMs };
  }

  #handleDisk(request: Body): Body {
    const parsed = diskSchema.safeParse(request);
    if (!parsed.success) return malformed(parsed.error);
    const { space } = this.#disk;
    space.full = parsed.data.full ?? space.full;
    return { type: "faultline.disk_ok", full: space.full, writable: this.#disk.canWrite() };
  }

  #handleStall(request: Body): Body {
    const parsed = stallSchema.safeParse(request);
    if (!parsed.success) return malformed(parsed.error);
    this.#disk.stall(parsed.data.afterSyncs);
    return { type: "faultline.stall_ok" };
  }
}

const clockSchema = z.object({
  offsetMs: z.number().int().exactOptional(),
  driftPpm: z.number().int().exactOptional(),
});
const diskSchema = z.object({ full: z.boolean().exactOptional() });
const stallSchema = z.object({ afterSyncs: z.number() });

/** Maelstrom's error 12: malformed request. */
function malformed(error: z.ZodError): Body {
  return { type: "error", code: 12, text: z.prettifyError(error) };
}
