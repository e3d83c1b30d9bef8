import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const ROOT = fileURLToPath(new URL("../", import.meta.url));

/** The files that handle values whose types the compiler cannot know. */
const UNTYPED_BOUNDARIES = [
  // The internals of Node.js.
  /^harness\/simulator\/(?:nodejs\/|engine\/real-world\.ts|files\/simulated-fs\.ts)/,
  /^harness\/cluster\/server\/uncaught-errors\.ts/,
  // Users' definitions, options, clients and errors.
  /^harness\/(?:compat\/|system\/|api\/(?:hunt|run)\.ts)|^workloads\/final-check\.ts/,
  /^harness\/cluster\/server\/(?:client-methods|client-program|http-client|returned-failures|server-requests)\.ts/,
  /^harness\/nemesis\/aim\/fault-list\.ts/,
  // Libraries with incomplete declarations.
  /^harness\/(?:api\/jest|cli\/main|drivers\/docker\/helper-container|drivers\/local\/launch)\.ts/,
  /^systems-under-test\/servers\/(?:mariadb\/connection|mongodb\/client|redis\/role)\.ts/,
  // Objects whose methods are built by name.
  /\/(?:overridden|set-up-services|election-node)\.ts$/,
];

/** Patterns that no linter forbids, each with its replacement and the files in which it is allowed. */
const BANNED = [
  {
    pattern: /\bMath\.random\(/,
    instead: "random(seed, purpose) of core/random.ts",
    allowed: /^$/,
  },
  {
    pattern: /\bDate\.now\b|\bperformance\.now\b|\bset(?:Timeout|Interval|Immediate)\b/,
    instead: "the Clock of core/time/clock.ts",
    allowed:
      /^harness\/(cli|api|setup|software|suite|hunt|run|cluster|drivers|checkers\/file|simulator|node|history|porcupine-ts|report\/(?:html|app))\/|^harness\/core\/time\/real-clock\.ts$|^systems-under-test\/services\/|^bench\//,
  },
  {
    pattern: /\blocaleCompare\b|\btoLocaleString\b|\bIntl\./,
    instead: "compareTexts of core/values/text-order.ts, and core/text/numbers.ts",
    allowed: /^harness\/(?:report\/|core\/text\/|simulator\/nodejs\/clocks\.ts$)|^bench\//,
  },
  {
    pattern: /\bprocess\.std(?:out|err)\.write\(|\bconsole\./,
    instead: "print and printStatus of cli/output.ts",
    allowed:
      /^harness\/(?:cli\/output\.ts|api\/(?:run|call-in-container)\.ts|drivers\/local\/(?:server\/server-node|open-ports-warning)\.ts|drivers\/common\/requests\/|node\/|porcupine-ts\/)|-main\.ts$|^bench\//,
  },
  {
    pattern:
      /^(?!\s*(?:\/\/|\/?\*)).*(?:\bObject\(|\bas never\b(?! \w)|\bas unknown as\b|\bReflect\.get\()/m,
    instead: "a type, a schema, membersOf of core/values/json.ts, or errorCodeOf of core/errors.ts",
    allowed: new RegExp(UNTYPED_BOUNDARIES.map(({ source }) => source).join("|")),
  },
  {
    pattern: /\.\.\.\{/,
    instead: "explicit names, one per line if they do not fit on one line",
    allowed: /^$/,
  },
  {
    pattern: /\b(?:TODO|FIXME|XXX|HACK)\b/,
    instead: "an issue",
    allowed: /^tools\/tidy\.test\.ts$/,
  },
] as const;

const files = ["harness", "workloads", "systems-under-test", "bench"]
  .flatMap((folder) =>
    readdirSync(`${ROOT}${folder}`, { recursive: true }).map((file) => `${folder}/${file}`),
  )
  .filter((file) => /\.tsx?$/.test(file) && !/\/(dist|node_modules)\//.test(file));

test("finds the source files", () => {
  expect(files).toContain("harness/core/history/op.ts");
  expect(files.length).toBeGreaterThan(200);
});

test.each(BANNED)("$pattern: use $instead", ({ pattern, allowed }) => {
  const offenders = files
    .filter((file) => !allowed.test(file) && file !== "tools/tidy.test.ts")
    .filter((file) => !/\.(test|contract)\.tsx?$|\/(testing|fixtures|bench)\//.test(file))
    .filter((file) => pattern.test(readFileSync(`${ROOT}${file}`, "utf8")));
  expect(offenders).toEqual([]);
});
