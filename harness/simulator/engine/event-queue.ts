/** A scheduled event. */
export interface QueuedEvent {
  readonly atUs: number;
  /** Breaks ties between events with the same time. */
  readonly sequence: number;
  /** Null once the event has run or been canceled. */
  run: ((argument: unknown) => void) | null;
}

/** Below this many canceled events, removing them costs more than keeping them. */
const FEW = 64;

/**
 * A binary min-heap of events. Most simulated events are timeouts that are canceled long before they are due. Once
 * those make up more than half of the heap, it is rebuilt without them in linear time (Floyd, "Algorithm 245").
 */
export class EventQueue<E extends QueuedEvent> {
  #heap: E[] = [];
  #cancelledCount = 0;

  /** The count can include canceled events. */
  get length(): number {
    return this.#heap.length;
  }

  push(event: E): void {
    const heap = this.#heap;
    let at = heap.length;
    heap.push(event);
    while (at > 0) {
      const parentAt = (at - 1) >> 1;
      const parent = heap[parentAt] as E;
      if (isEarlier(parent, event)) break;
      heap[at] = parent;
      at = parentAt;
    }
    heap[at] = event;
  }

  /** Removes and returns the next event that was not canceled. */
  pop(): E | undefined {
    for (;;) {
      const first = this.#heap[0];
      if (first === undefined) return undefined;
      const last = this.#heap.pop() as E;
      if (last !== first) this.#sink(last, 0);
      if (first.run !== null) return first;
      this.#cancelledCount--;
    }
  }

  /** Has no effect on an event that has already run. */
  cancel(event: E): void {
    if (event.run === null) return;
    event.run = null;
    this.#cancelledCount++;
    if (this.#cancelledCount > FEW && 2 * this.#cancelledCount > this.#heap.length) this.#rebuild();
  }

  #rebuild(): void {
    this.#heap = this.#heap.filter(({ run }) => run !== null);
    this.#cancelledCount = 0;
    for (let at = (this.#heap.length >> 1) - 1; at >= 0; at--) this.#sink(this.#heap[at] as E, at);
  }

  #sink(event: E, from: number): void {
    const heap = this.#heap;
    const { length } = heap;
    let at = from;
    for (;;) {
      let childAt = 2 * at + 1;
      if (childAt >= length) break;
      let child = heap[childAt] as E;
      const right = heap[childAt + 1];
      if (right !== undefined && isEarlier(right, child)) {
        child = right;
        childAt++;
      }
      if (isEarlier(event, child)) break;
      heap[at] = child;
      at = childAt;
    }
    heap[at] = event;
  }
}

function isEarlier(left: QueuedEvent, right: QueuedEvent): boolean {
  return left.atUs < right.atUs || (left.atUs === right.atUs && left.sequence < right.sequence);
}
