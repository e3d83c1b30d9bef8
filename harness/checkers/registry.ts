import { BANK } from "./bank/checker.ts";
import { COUNTER } from "./collections/counters/counter.ts";
import { QUEUE } from "./collections/queues/queue.ts";
import { SET_FULL } from "./collections/sets/set-full.ts";
import { UNIQUE_IDS } from "./collections/unique-ids.ts";
import { LADDER } from "./consistency/ladder/ladder.ts";
import { MODEL_CHECKERS } from "./consistency/model-checkers.ts";
import { STALENESS } from "./consistency/staleness/checker.ts";
import { CONSUMER_GROUP } from "./consumer-group/checker.ts";
import { ECHO } from "./echo.ts";
import { AVAILABILITY } from "./health/availability.ts";
import { EXCEPTIONS } from "./health/exceptions.ts";
import { RECOVERY } from "./health/recovery.ts";
import { STATS } from "./health/stats.ts";
import { JOBS } from "./jobs/checker.ts";
import { KAFKA } from "./kafka/checker.ts";
import { LEADER } from "./leader/checker.ts";
import { LINEARIZABLE } from "./linearizability/linearizable.ts";
import { LOCK } from "./lock/checker.ts";
import type { NamedChecker } from "./named-checker.ts";
import { ISOLATION } from "./transactions/levels/isolation.ts";
import { LIST_APPEND } from "./transactions/list-append.ts";
import { RW_REGISTER } from "./transactions/rw-register.ts";
import { WATCH } from "./watch/checker.ts";
import { WATCH_STREAMS } from "./watch-streams/checker.ts";

/** The checkers that only understand registers. */
export const REGISTER_CHECKERS: readonly NamedChecker[] = [LADDER, ...MODEL_CHECKERS, STALENESS];

/** The checkers that `faultline check --checker` accepts. */
export const CHECKERS: readonly NamedChecker[] = [
  LINEARIZABLE,
  ...REGISTER_CHECKERS,
  SET_FULL,
  COUNTER,
  QUEUE,
  LOCK,
  LEADER,
  WATCH,
  WATCH_STREAMS,
  BANK,
  LIST_APPEND,
  RW_REGISTER,
  ISOLATION,
  STATS,
  AVAILABILITY,
  RECOVERY,
  EXCEPTIONS,
  ECHO,
  UNIQUE_IDS,
  KAFKA,
  CONSUMER_GROUP,
  JOBS,
];
