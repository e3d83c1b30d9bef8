/** The workloads that SQL databases support. */
export const SQL_WORKLOADS = [
  "list-append",
  "rw-register",
  "rows",
  "write-skew",
  "long-fork",
  "lost-update",
  "monotonic",
  "dirty-read",
  "register",
  "set",
  "queue",
  "sessions",
];
