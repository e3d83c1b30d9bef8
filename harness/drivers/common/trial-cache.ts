/** What trials have shown about a daemon, as JSON. A hunt passes it to the processes of its runs. */
export const trialResults = new Map<string, unknown>();

/**
 * Keeps the results of a trial for the life of this process. A hunt opens the driver for each run.
 * @param isSuccess a failure is not kept, because it may be temporary.
 */
export function trialCache<T>(name: string, isSuccess: (result: T) => boolean) {
  return async (
    daemon: { readonly endpoint: string },
    subject: string,
    trial: () => Promise<T>,
  ): Promise<T> => {
    const key = `${name} ${daemon.endpoint} ${subject}`;
    const result = (trialResults.get(key) as T | undefined) ?? (await trial());
    if (isSuccess(result)) trialResults.set(key, result);
    return result;
  };
}
