// How the shipped clients honor `endpoint.load`.

import type { ServerEndpoint } from "../../harness/cluster/server/server.ts";
import type { Json } from "../../harness/core/values/json.ts";

/** If every transaction were slow, none would start and commit within the pause of another. */
const PAUSING_SHARE = 0.2;

export async function pauseAfterStatement({ load }: ServerEndpoint): Promise<void> {
  const longestMs = load?.statementPauseMs;
  if (longestMs !== undefined && Math.random() < PAUSING_SHARE)
    await new Promise((resolve) => setTimeout(resolve, Math.random() * longestMs));
}

/** JSON may end with spaces, so readers need not know the size. */
export function paddedJson(value: Json, { load }: Pick<ServerEndpoint, "load">): string {
  return JSON.stringify(value).padEnd(load?.valueSize ?? 0);
}
