import {
  choice,
  countOrAll,
  defineSettings,
  flag,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";

export const CONFLICTS = ["lww-hlc", "lww-wall", "siblings", "abd"] as const;

export const VALUE_TYPES = [
  "register",
  "g-counter",
  "pn-counter",
  "g-set",
  "or-set",
  "lww-register",
] as const;

const COPIES = { most: 99 };
/** A value of 0 disables the mechanism. */
const OR_ZERO = { least: 0 };

export const QUORUM_SETTINGS = defineSettings(
  "quorum-kv",
  {
    n: integer(3, "number of replicas per key, capped at the number of members", COPIES),
    r: integer(2, "number of replicas that must respond to a read", COPIES),
    w: integer(2, "number of replicas that must sync a write before it is acknowledged", COPIES),
    conflict: choice(
      CONFLICTS,
      "lww-hlc",
      "conflict resolution for registers: lww-hlc, lww-wall (last write wins, by hybrid or wall clock), siblings, abd (write-back)",
    ),
    value: choice(VALUE_TYPES, "register", `the data type of values: ${VALUE_TYPES.join(", ")}`),
    sloppy: flag(false, "true: fallback nodes replace replicas that do not respond"),
    "read-repair": flag(true, "true: reads repair stale replicas"),
    "anti-entropy-ms": integer(200, "mean interval between anti-entropy rounds; 0: off", OR_ZERO),
    "hint-ms": integer(200, "interval between hinted handoffs; 0: no hints", OR_ZERO),
    "tombstone-ms": integer(
      5_000,
      "age at which a tombstone is collected if all replicas have it (lww only); 0: never",
      OR_ZERO,
    ),
    vnodes: integer(8, "number of virtual nodes per node on the hash ring", COPIES),
    "request-timeout-ms": {
      ...integer(800, "how long a coordinator waits for a quorum"),
      stress: ["300"],
    },
    "retry-ms": {
      ...integer(100, "how long a coordinator waits before it resends a request to a replica"),
      stress: ["50"],
    },
    "initial-members": countOrAll(
      "number of nodes, starting from n1, that store data at the start",
    ),
  },
  ({ conflict, hintMs, n, r, sloppy, value, w }, given) => {
    if (r > n || w > n)
      return [
        `r=${r} and w=${w} must not exceed the number of replicas, n=${n}`,
        "Lower r and w, or raise n.",
      ];
    if (value !== "register" && given.conflict !== undefined)
      return [
        `conflict=${conflict} does not apply to value=${value}, which has its own merge rule`,
        "Remove the conflict setting, or use value=register.",
      ];
    if (value === "register" && conflict === "abd" && (sloppy || r + w <= n))
      return [
        `conflict=abd with n=${n}, r=${r}, w=${w}, sloppy=${sloppy} has quorums that do not intersect`,
        "abd needs r + w > n and sloppy=false.",
      ];
    if (sloppy && hintMs === 0)
      return [
        "sloppy=true needs hinted handoff, which hint-ms=0 disables",
        "Set hint-ms to 1 or more.",
      ];
    return null;
  },
);

export type QuorumSettings = ValuesOf<typeof QUORUM_SETTINGS>;

/** Whether every write quorum intersects every read quorum and every other write quorum. */
export function isStrict({ n, r, w, sloppy }: QuorumSettings): boolean {
  return !sloppy && r + w > n && 2 * w > n;
}
