import type { NodeId } from "../core/ids.ts";
import type { PeerLink } from "./tcp-link.ts";
import { unacknowledgedBytes } from "./tcp-unacknowledged.ts";

const CHECK_INTERVAL_MS = 1_000;

/**
 * Reconnects links whose data has gone unacknowledged for two to three seconds, or for longer if the link's last stall
 * turned out to be only slowness. The kernel doubles its retransmission timeout after each loss, up to two minutes, so
 * after an 8 s partition an established connection stays silent for another 5 s while a new one works immediately. This
 * checks TCP acknowledgments rather than replies from the peer, because a paused or slow peer is no reason to
 * reconnect, and its kernel keeps acknowledging.
 */
export function watchForStalls(links: ReadonlyMap<NodeId, PeerLink>): void {
  setInterval(() => {
    const busy = [...links.values()].filter((link) => link.mayBeWaiting());
    if (busy.length === 0) return;
    const unacknowledged = unacknowledgedBytes();
    for (const link of busy) link.check(unacknowledged);
  }, CHECK_INTERVAL_MS);
}
