import type { Request } from "../../harness/node/program.ts";

/** Duplicates arrive soon after the original, so only this many requests are remembered. */
const REMEMBERED = 10_000;

/** Detects duplicate requests, which would otherwise be executed twice. */
export class RecentRequests {
  readonly #seen = new Set<string>();

  /** Records the request and returns whether it was seen before. */
  isRepeated(name: string): boolean {
    if (this.#seen.has(name)) return true;
    this.#seen.add(name);
    const [oldest] = this.#seen;
    if (this.#seen.size > REMEMBERED && oldest !== undefined) this.#seen.delete(oldest);
    return false;
  }
}

/** Identifies a request. Duplicates have the same name. */
export function requestName({ client, id }: Request): string {
  return `${client}/${id}`;
}
