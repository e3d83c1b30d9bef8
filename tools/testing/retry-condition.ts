/**
 * Vitest can retry only by an error's message. `verdictMessage` (harness/cli/testing/retry-on-unknown.ts) decides from
 * the verdict's fields, and starts the message with this tag.
 */
export const RETRY_CONDITION = /^\[only gaps\]/;
