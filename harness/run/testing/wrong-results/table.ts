// A row for each workload and each method that it calls. A row lists the wrong results that a run cannot detect, under
// the reason. All others must be detected. `wrong-results.ts` explains their names.

import type { Given } from "../../../options/parse-options.ts";
import * as clients from "./client-stores.ts";
import { GroupLogs, Logs } from "./log-stores.ts";
import * as nodes from "./protocol-stores.ts";
import type { Store } from "./store.ts";

type Undetectable = Readonly<Record<string, readonly string[]>>;

export interface Subject {
  readonly workload: string;
  readonly store: new () => Store;
  readonly options?: Given;
  readonly methods: Readonly<Record<string, Undetectable>>;
}

/** Only the last result of these counts, because a run calls them until the system has caught up. All their calls go wrong. */
export const POLLED = ["readReplica", "read_log", "finished", "deadLetters"];

/** The methods of a client that give a run nothing to check. */
export const WITHOUT_RESULT = {
  close: "It returns nothing, and has no effect on the data.",
  sessionToken: "A token is opaque. Only the client uses it, and a wrong one shows in its reads.",
};

const ALL_DETECTED: Undetectable = {};
const IDEMPOTENT = { "A second execution changes nothing.": ["repeat"] };
const NEVER_MATCHES_AGAIN = {
  "Values are unique, so the condition never holds again.": ["repeat"],
};
const MAY_LAG = {
  "The workload tests convergence, so only final reads must be current.": ["stale"],
};
const OPAQUE = "Any JSON value can be a context, and the client only sends it back.";
const REDELIVERY = "A broker may deliver an element twice.";
const SPURIOUS = "An acquire may always be refused, so a lock that stays taken violates nothing.";
const SESSION_LOST = {
  "It looks like a session that has expired, or that no client uses.": [
    "drop",
    "repeat",
    "value .session",
  ],
};

const SETS = { add: IDEMPOTENT, read: ALL_DETECTED };
const COUNTERS = { add: ALL_DETECTED, read: ALL_DETECTED };
const GROUP = {
  produce: ALL_DETECTED,
  fetch: {
    "A consumer may lag, and a fetch may always say that more could follow.": [
      "stale",
      "value .end",
    ],
  },
  heartbeat: {
    "An old heartbeat commits nothing new.": ["repeat"],
    "The group may rebalance at any time.": ["value .generation", "fewer .assigned"],
  },
};

const transactions = (workload: string, txn = ALL_DETECTED): Subject => ({
  workload,
  store: clients.Transactions,
  methods: { txn },
});

const crdt = (value: string, store: Subject["store"], methods: Subject["methods"]): Subject => ({
  workload: "crdt",
  store,
  options: { settings: { value } },
  methods: { read: MAY_LAG, ...methods },
});

export const SUBJECTS: readonly Subject[] = [
  {
    workload: "register",
    store: clients.Registers,
    methods: { read: ALL_DETECTED, write: ALL_DETECTED, cas: NEVER_MATCHES_AGAIN },
  },
  {
    workload: "sessions",
    store: clients.Registers,
    methods: { read: ALL_DETECTED, write: ALL_DETECTED },
  },
  {
    workload: "ranges",
    store: clients.Registers,
    methods: {
      read: ALL_DETECTED,
      write: ALL_DETECTED,
      create: ALL_DETECTED,
      scan: ALL_DETECTED,
      delete: { "A delete need not say whether the key existed.": ["nothing"] },
    },
  },
  {
    workload: "queue",
    store: clients.Registers,
    methods: {
      read: ALL_DETECTED,
      cas: {
        "The client tries again, so the queue stays correct.": ["refuse"],
      },
    },
  },
  {
    workload: "write-once",
    store: clients.Registers,
    options: { audit: true },
    methods: { write: IDEMPOTENT, readReplica: { "A replica may lag.": ["stale"] } },
  },
  {
    workload: "echo",
    store: nodes.Echo,
    methods: { echo: { "An echo has no state.": ["stale"] } },
  },
  {
    workload: "broadcast",
    store: nodes.Broadcast,
    methods: { broadcast: IDEMPOTENT, read: ALL_DETECTED },
  },
  {
    workload: "unique-ids",
    store: clients.Ids,
    methods: {
      generate: { "Ids may have gaps.": ["repeat"], "An id may have any type.": ["type"] },
    },
  },
  { workload: "set", store: clients.Sets, methods: SETS },
  { workload: "g-set", store: clients.Sets, methods: SETS },
  { workload: "counter", store: clients.Counters, methods: COUNTERS },
  { workload: "g-counter", store: clients.Counters, methods: COUNTERS },
  { workload: "pn-counter", store: clients.Counters, methods: COUNTERS },
  crdt("g-set", clients.Sets, { add: IDEMPOTENT }),
  crdt("pn-counter", clients.Counters, { add: ALL_DETECTED }),
  crdt("lww-register", clients.Registers, { write: ALL_DETECTED }),
  crdt("or-set", nodes.ObservedSets, {
    add: ALL_DETECTED,
    remove: IDEMPOTENT,
    read: { ...MAY_LAG, [OPAQUE]: ["value .context", "type .context"] },
  }),
  {
    workload: "siblings",
    store: nodes.Siblings,
    methods: {
      read: { [OPAQUE]: ["type .context"] },
      write: { [OPAQUE]: ["value .context", "type .context"] },
    },
  },
  {
    workload: "text",
    store: nodes.Texts,
    methods: { read: ALL_DETECTED, insert: ALL_DETECTED, delete: IDEMPOTENT },
  },
  {
    workload: "nondeterministic",
    store: nodes.RandomValues,
    methods: {
      read: MAY_LAG,
      randomize: {
        "The server may choose any value, also the old one.": ["drop", "repeat"],
        "The reply need not have the value. Only the replicas must agree on it.": [
          "nothing",
          "refuse",
          "type",
          "value .value",
          "type .value",
        ],
      },
    },
  },
  {
    workload: "secondary-index",
    store: nodes.Index,
    methods: { read: ALL_DETECTED, write: ALL_DETECTED, find: ALL_DETECTED },
  },
  {
    workload: "messages",
    store: clients.Queues,
    methods: { enqueue: { [REDELIVERY]: ["repeat"] }, dequeue: { [REDELIVERY]: ["drop"] } },
  },
  {
    workload: "messages",
    store: clients.LoggedQueues,
    methods: {
      enqueue: { [REDELIVERY]: ["repeat"] },
      dequeue: { [REDELIVERY]: ["drop"], "The log still has the element.": ["repeat", "nothing"] },
      read_log: {
        [REDELIVERY]: ["more .value"],
        "A log may discard an element that was dequeued.": ["fewer .value"],
      },
    },
  },
  {
    workload: "jobs",
    store: nodes.Jobs,
    methods: {
      submit: ALL_DETECTED,
      receive: {
        "A receipt is opaque, and may expire.": [
          "value .delivery.receipt",
          "type .delivery.receipt",
        ],
        "The server chooses the timeout.": ["value .delivery.visibility_ms"],
      },
      ack: IDEMPOTENT,
      nack: { ...IDEMPOTENT, "The job returns anyway when its timeout ends.": ["drop"] },
      list: {
        "Delivery is at least once, so a queue may have a job twice.": [
          "more .visible",
          "more .in_flight",
          "more .dead",
        ],
        "Only the last list must be complete, and no job is in flight then.": ["fewer .in_flight"],
      },
    },
  },
  {
    workload: "kafka",
    store: Logs,
    methods: {
      send: ALL_DETECTED,
      poll: {
        "A poll may return only some messages, and the next returns the others.": [
          "stale",
          "fewer .msgs",
        ],
      },
      commit_offsets: {
        "Maelstrom gives committed offsets no guarantee. consumer-group checks them.": [
          "drop",
          "repeat",
        ],
      },
      list_committed_offsets: {
        "As for commit_offsets.": ["stale", "fewer .offsets", "value .offsets.*"],
      },
    },
  },
  { workload: "consumer-group", store: GroupLogs, methods: GROUP },
  {
    workload: "log-transactions",
    store: GroupLogs,
    methods: {
      ...GROUP,
      end_transaction: IDEMPOTENT,
    },
  },
  {
    workload: "lock",
    store: clients.Locks,
    // Holders stall for seconds.
    options: { timeLimit: 12 },
    methods: {
      acquire: {
        [SPURIOUS]: ["repeat", "nothing", "refuse"],
        "The server chooses the lease.": ["value .leaseMs"],
      },
      release: { [SPURIOUS]: ["drop"] },
    },
  },
  {
    workload: "watch",
    store: clients.Revisions,
    methods: {
      write: ALL_DETECTED,
      watch: {
        "Null means that the changes were compacted.": ["nothing"],
        "A change may arrive late.": ["stale"],
      },
    },
  },
  {
    workload: "watch-streams",
    store: clients.Streams,
    methods: {
      openWatchStream: ALL_DETECTED,
      notify: { "A server may compact at any time.": ["value .compacted"] },
      writeBatch: { "The list is read as a set.": ["more .missing"] },
      compact: { ...IDEMPOTENT, "A server may keep old revisions.": ["drop"] },
    },
  },
  ...["list-append", "rw-register", "lost-update", "monotonic", "dirty-read", "bank"].map((it) =>
    transactions(it),
  ),
  ...["long-fork", "write-skew"].map((it) => transactions(it, IDEMPOTENT)),
  {
    workload: "rows",
    store: clients.Tables,
    options: { rowCount: 20 },
    methods: Object.fromEntries(
      ["rows", "create", "insert", "update", "delete", "read", "select", "scan"].map((it) => [
        it,
        ALL_DETECTED,
      ]),
    ),
  },
  { workload: "leader", store: nodes.Election, methods: { leader: ALL_DETECTED } },
  {
    workload: "smallest-node",
    store: nodes.LastingMembers,
    methods: {
      connect: SESSION_LOST,
      create: { [SPURIOUS]: ["drop", "repeat", "value .path"] },
      children: ALL_DETECTED,
      await: ALL_DETECTED,
      delete: { ...IDEMPOTENT, [SPURIOUS]: ["drop"] },
    },
  },
  {
    workload: "group",
    store: nodes.Members,
    methods: {
      connect: SESSION_LOST,
      create: ALL_DETECTED,
      children: { "The session of a member may expire at any time.": ["fewer .children"] },
      delete: IDEMPOTENT,
    },
  },
  {
    workload: "configuration",
    store: nodes.Configurations,
    methods: {
      get: {
        "The list is read as a set.": ["more .changed"],
      },
      multi: NEVER_MATCHES_AGAIN,
    },
  },
  {
    workload: "tasks",
    store: clients.Tasks,
    methods: {
      submit: ALL_DETECTED,
      finished: { "A task may finish late.": ["stale"] },
      deadLetters: {
        "A task may finish late.": ["stale"],
        "A dead letter is no effect, and may repeat.": ["more"],
      },
    },
  },
  {
    workload: "reservations",
    store: clients.Stock,
    methods: {
      stock: { "Only overselling is a violation.": ["drop"] },
      reserve: { "Only overselling is a violation.": ["repeat", "refuse"] },
    },
  },
];
