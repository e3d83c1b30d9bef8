import type { ClientSession, MongoClient, MongoError, TransactionOptions } from "mongodb";
import { DefiniteFailure } from "../../../harness/cluster/server/server.ts";
import { messageOf } from "../../../harness/core/errors.ts";
import { NS_PER_MS } from "../../../harness/core/ids.ts";
import { createRealClock } from "../../../harness/core/time/real-clock.ts";
import { sleep } from "../../../harness/core/time/waiting.ts";

const MAX_ATTEMPTS = 3;
/** Long enough for a failover or a restart. The operation is indeterminate by then, but its effects are still checked. */
const COMMIT_PERIOD_MS = 15_000;
const BACKOFF_MS = 200;
const WRITE_CONFLICT = 112;

/**
 * Follows the error labels as the driver's `withTransaction` does, but does not retry for two minutes.
 * @throws DefiniteFailure if no commit was sent, or if the server said that the transaction can safely run again.
 */
export async function inTransaction<T>(
  client: MongoClient,
  options: TransactionOptions,
  work: (session: ClientSession) => Promise<T>,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    const session = client.startSession();
    let isCommitting = false;
    try {
      session.startTransaction(options);
      const result = await work(session);
      isCommitting = true;
      await commit(session);
      return result;
    } catch (thrown) {
      const isTransient = hasLabel(thrown, "TransientTransactionError");
      if (isCommitting && !isTransient) throw new Error(`commit: ${messageOf(thrown)}`);
      const served = (thrown as MongoError).code === WRITE_CONFLICT;
      if (!isTransient || attempt === MAX_ATTEMPTS)
        throw new DefiniteFailure(messageOf(thrown), { served });
    } finally {
      // This aborts an open transaction.
      await session.endSession();
    }
  }
}

async function commit(session: ClientSession): Promise<void> {
  const clock = createRealClock();
  for (;;) {
    try {
      return await session.commitTransaction();
    } catch (thrown) {
      const isLate = clock.now() > COMMIT_PERIOD_MS * NS_PER_MS;
      if (isLate || !hasLabel(thrown, "UnknownTransactionCommitResult")) throw thrown;
    }
    await sleep(clock, BACKOFF_MS);
  }
}

function hasLabel(thrown: unknown, label: string): boolean {
  return (thrown as Partial<MongoError>).hasErrorLabel?.(label) === true;
}
