/** The objects that histories can be checked against, for `faultline list models`. */
export const MODELS = [
  { name: "register", summary: "one value per key: read, write, delete" },
  { name: "cas-register", summary: "one value per key: read, write, cas [from, to], delete" },
  { name: "kv", summary: 'one string per key, initially "": get, put, append, delete, cas' },
  { name: "atomic-scans", summary: "like cas-register, and a scan reads its keys at one instant" },
  { name: "versioned-register", summary: "one [version, value] per key: read, write, cas" },
  { name: "multi-register", summary: "one value per key: atomic txn of [r, k, v] and [w, k, v]" },
  { name: "counter", summary: "one number per key, initially 0: add, add-and-get, read" },
  { name: "mutex", summary: "one lock per key: acquire, release" },
  { name: "set", summary: "one set per key: add, remove, contains, read of all elements" },
  { name: "fifo-queue", summary: "one queue per key, first in, first out: enqueue, dequeue" },
  { name: "unordered-queue", summary: "one bag per key, elements in any order: enqueue, dequeue" },
  { name: "stack", summary: "one stack per key, last in, first out: push, pop" },
  {
    name: "log",
    summary: "one append-only list per key: append, read an offset, poll from it",
  },
] as const;

export type LinearizableModelName = (typeof MODELS)[number]["name"];
