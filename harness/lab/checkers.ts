import { BANK } from "../../workloads/bank/checker.ts";
import { ECHO } from "../../workloads/echo/checker.ts";
import { KAFKA } from "../../workloads/kafka/checker.ts";
import { LEADER } from "../../workloads/leader/checker.ts";
import { LOCK } from "../../workloads/lock/checker.ts";
import { UNIQUE_IDS } from "../../workloads/unique-ids/checker.ts";
import { WATCH } from "../../workloads/watch/checker.ts";
import { AVAILABILITY } from "../checkers/availability.ts";
import { COUNTER } from "../checkers/counters/counter.ts";
import { EXCEPTIONS } from "../checkers/exceptions.ts";
import { LADDER } from "../checkers/ladder/ladder.ts";
import { LINEARIZABLE } from "../checkers/linearizable/linearizable.ts";
import type { NamedChecker } from "../checkers/named-checker.ts";
import { QUEUE } from "../checkers/queues/queue.ts";
import { SET_FULL } from "../checkers/sets/set-full.ts";
import { STALENESS } from "../checkers/staleness/checker.ts";
import { STATS } from "../checkers/stats.ts";
import { ISOLATION } from "../checkers/transactions/levels/isolation.ts";
import { LIST_APPEND } from "../checkers/transactions/list-append.ts";
import { RW_REGISTER } from "../checkers/transactions/rw-register.ts";
import { MODEL_CHECKERS } from "./model-checkers.ts";

/** The checkers that only understand registers. */
export const REGISTER_CHECKERS: readonly NamedChecker[] = [LADDER, ...MODEL_CHECKERS, STALENESS];

/** The checkers that `faultline check --checker` can be asked for. */
export const CHECKERS: readonly NamedChecker[] = [
  LINEARIZABLE,
  ...REGISTER_CHECKERS,
  SET_FULL,
  COUNTER,
  QUEUE,
  LOCK,
  LEADER,
  WATCH,
  BANK,
  LIST_APPEND,
  RW_REGISTER,
  ISOLATION,
  STATS,
  AVAILABILITY,
  EXCEPTIONS,
  ECHO,
  UNIQUE_IDS,
  KAFKA,
];
