import type { Loss } from "./cluster.ts";

/** Observes messages as they are routed. It is called synchronously for every message, so it must be fast. */
export interface MessageObserver {
  /** Called when a line is sent. The returned id is passed to `onReceived` or `onLost` as `sent`. */
  onSent(from: string, to: string, line: string): number;
  /** Called for each copy that arrives. */
  onReceived(sent: number, from: string, to: string, line: string): void;
  onLost(sent: number, from: string, to: string, line: string, why: Loss): void;
}

/** Notifies both observers. The message ids come from `second`, so `first` must ignore them. */
export function bothMessageObservers(
  first: MessageObserver,
  second: MessageObserver,
): MessageObserver {
  return {
    onSent(from, to, line) {
      first.onSent(from, to, line);
      return second.onSent(from, to, line);
    },
    onReceived(...event) {
      first.onReceived(...event);
      second.onReceived(...event);
    },
    onLost(...event) {
      first.onLost(...event);
      second.onLost(...event);
    },
  };
}
