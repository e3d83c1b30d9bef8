/** What trials have shown about a daemon, as JSON. A hunt passes it to the processes of its runs. */
export const trialResults = new Map<string, unknown>();

/**
 * Keeps the results of a trial for the life of this process. A hunt opens the driver for each run.
 * @param isLasting false for a failure that may be temporary, which is not kept.
 */
export function trialCache<T, Daemon = unknown>(
  name: string,
  isLasting: (result: T, daemon: Daemon) => boolean,
) {
  return async (
    daemon: Daemon & { readonly endpoint: string },
    subject: string,
    trial: () => Promise<T>,
  ): Promise<T> => {
    const key = `${name} ${daemon.endpoint} ${subject}`;
    const result = (trialResults.get(key) as T | undefined) ?? (await trial());
    if (isLasting(result, daemon)) trialResults.set(key, result);
    return result;
  };
}
