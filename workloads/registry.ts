// The entry for workloads. A `Workload` is a generator of operations, a client that executes them, and their checkers.

import { type CheckerOptions, checkersFor } from "../harness/checkers/catalog.ts";
import { bank } from "./bank/bank.ts";
import { broadcast } from "./broadcast/broadcast.ts";
import { consumerGroup, logTransactions } from "./consumer-group/consumer-group.ts";
import { counter } from "./counter/counter.ts";
import { crdt } from "./crdt/crdt.ts";
import { defineWorkload } from "./define-workload.ts";
import { dirtyRead } from "./dirty-read/dirty-read.ts";
import { echo } from "./echo/echo.ts";
import { gCounter } from "./g-counter/g-counter.ts";
import { gSet } from "./g-set/g-set.ts";
import { jobs } from "./jobs/jobs.ts";
import { kafka } from "./kafka/kafka.ts";
import { leader } from "./leader/leader.ts";
import { listAppend } from "./list-append/list-append.ts";
import { lock } from "./lock/lock.ts";
import { longFork } from "./long-fork/long-fork.ts";
import { lostUpdate } from "./lost-update/lost-update.ts";
import { messages } from "./messages/messages.ts";
import { monotonic } from "./monotonic/monotonic.ts";
import { nondeterministic } from "./nondeterministic/nondeterministic.ts";
import { pnCounter } from "./pn-counter/pn-counter.ts";
import { queue } from "./queue/queue.ts";
import { ranges } from "./ranges/ranges.ts";
import { configuration } from "./recipes/configuration.ts";
import { group } from "./recipes/group.ts";
import { smallestNode } from "./recipes/smallest-node.ts";
import { register } from "./register/register.ts";
import { rows } from "./rows/rows.ts";
import { rwRegister } from "./rw-register/rw-register.ts";
import { secondaryIndex } from "./secondary-index/secondary-index.ts";
import { sessions } from "./sessions/sessions.ts";
import { set } from "./set/set.ts";
import { siblings } from "./siblings/siblings.ts";
import { text } from "./text/text.ts";
import { uniqueIds } from "./unique-ids/unique-ids.ts";
import { watch } from "./watch/watch.ts";
import { watchStreams } from "./watch-streams/watch-streams.ts";
import type { Workload } from "./workload.ts";
import { writeOnce } from "./write-once/write-once.ts";
import { writeSkew } from "./write-skew/write-skew.ts";

export { WORKLOAD_REQUESTS } from "./requests.ts";
export type { Workload, WorkloadOptions } from "./workload.ts";
export { ranges, register, rows, writeOnce };

export const WORKLOADS: readonly Workload[] = [
  register,
  sessions,
  ranges,
  echo,
  broadcast,
  uniqueIds,
  gSet,
  gCounter,
  pnCounter,
  kafka,
  crdt,
  siblings,
  text,
  nondeterministic,
  secondaryIndex,
  set,
  counter,
  queue,
  messages,
  jobs,
  consumerGroup,
  logTransactions,
  lock,
  watch,
  watchStreams,
  listAppend,
  rwRegister,
  rows,
  longFork,
  writeSkew,
  lostUpdate,
  monotonic,
  dirtyRead,
  bank,
  leader,
  smallestNode,
  group,
  configuration,
  writeOnce,
];

/** A workload that generates no operations and only checks them. */
export function checkOnlyWorkload(name: string, options: CheckerOptions): Workload {
  return defineWorkload({ name, requests: {}, checkers: checkersFor(options) });
}
