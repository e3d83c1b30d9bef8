import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { type Kubectl, KubectlError } from "./kubectl.ts";

const PAGE_SIZE = 500;
const LIST_ATTEMPTS = 3;
/** The waits after status 429. kubectl retries by itself only if a request has no body. */
const THROTTLED_MS = [250, 1_000, 2_000, 4_000, 8_000];

export const NAMESPACES_PATH = "/api/v1/namespaces";

export function podsPath(namespace: string): string {
  return `${NAMESPACES_PATH}/${namespace}/pods`;
}

export function withQuery(path: string, query: Readonly<Record<string, string>>): string {
  return `${path}?${new URLSearchParams(query)}`;
}

/** Sends a request with a JSON body, and repeats it if it is throttled. @throws KubectlError. */
export async function send(
  kubectl: Kubectl,
  verb: "create" | "replace" | "delete",
  path: string,
  body: object,
): Promise<unknown> {
  const args = [verb, "--raw", path, "--filename=-"];
  const request = async () => JSON.parse(await kubectl.run(args, JSON.stringify(body)));
  for (const waitMs of THROTTLED_MS)
    try {
      return await request();
    } catch (thrown) {
      if (!hasReason(thrown, "TooManyRequests")) throw thrown;
      await sleep(waitMs);
    }
  return request();
}

/** Deletes exactly this object, and never a later one with the same name. Does nothing if it is gone. */
export async function remove(
  kubectl: Kubectl,
  path: string,
  uid: string,
  gracePeriodSeconds?: number,
): Promise<void> {
  const options = { apiVersion: "v1", kind: "DeleteOptions", preconditions: { uid } };
  try {
    await send(kubectl, "delete", path, { ...options, gracePeriodSeconds });
  } catch (thrown) {
    if (!hasReason(thrown, "NotFound", "Conflict")) throw thrown;
  }
}

export function hasReason(thrown: unknown, ...reasons: readonly string[]): boolean {
  return thrown instanceof KubectlError && reasons.includes(thrown.reason ?? "");
}

export interface Listed<Item> {
  readonly items: readonly Item[];
  /** A watch from this version misses no change. */
  readonly resourceVersion: string;
}

/** Reads all pages of a list, which form one snapshot. Starts over if that snapshot expires. @throws KubectlError. */
export async function listAll<Item>(
  kubectl: Kubectl,
  path: string,
  labelSelector: string,
  item: z.ZodType<Item>,
): Promise<Listed<Item>> {
  const pageSchema = z.object({
    metadata: z.object({ resourceVersion: z.string(), continue: z.string().optional() }),
    items: z.array(item).nullable(),
  });
  const from = async (token: string): Promise<Listed<Item>> => {
    const query = { labelSelector, limit: `${PAGE_SIZE}`, ...(token && { continue: token }) };
    const text = await kubectl.run(["get", "--raw", withQuery(path, query)]);
    const { items, metadata } = pageSchema.parse(JSON.parse(text));
    const rest = metadata.continue ? (await from(metadata.continue)).items : [];
    return { items: [...(items ?? []), ...rest], resourceVersion: metadata.resourceVersion };
  };
  for (let attempt = 1; ; attempt++)
    try {
      return await from("");
    } catch (thrown) {
      if (attempt === LIST_ATTEMPTS || !hasReason(thrown, "Expired", "Gone")) throw thrown;
    }
}
