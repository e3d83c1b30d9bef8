const UNKNOWN = 2;

/**
 * Repeats a CLI run while it exits with UNKNOWN, which a busy machine can cause. Any other result is returned at once:
 * retrying INVALID or a crash would hide a false alarm or a bug. Use this instead of vitest's `retry`.
 * @param run starts one attempt, numbered from 1. It must not reject on a nonzero exit code.
 * @returns the result of the last attempt.
 */
export async function retryOnUnknown<T extends { readonly exitCode?: number | undefined }>(
  run: (attempt: number) => PromiseLike<T>,
  maxAttempts = 3,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    const result = await run(attempt);
    if (result.exitCode !== UNKNOWN || attempt >= maxAttempts) return result;
  }
}
