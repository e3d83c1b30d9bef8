// Enforces the layers and the entries in ARCHITECTURE.md.

const harness = (...folders) => `^harness/(${folders.join("|")})/`;
const files = (...paths) => `^(harness/)?(${paths.join("|")})\\.ts$`;
const test = "\\.(test|contract)\\.tsx?$|/(fixtures|testing)/";

const clusterInterface = files("cluster/([^/]+|server/server)");
const systemInterface = files("system/system");
const services = "^systems-under-test/services/";
const workloads = "^workloads/";
const builtInSystems = "^systems-under-test/";
const belowCluster = harness("core", "node", "client", "software");
const belowRun = [
  belowCluster,
  workloads,
  harness("generator", "cluster", "drivers", "simulator", "nemesis", "checkers", "history"),
  harness("options", "system", "report", "telemetry", "compat"),
];

/** The places where input arrives: flags, the API, users' definitions and configurations, and stored plans. */
const input = [
  "^harness/(hunt/cluster/store|suite/redis/run-processor).ts",
  harness("cli", "api", "compat"),
  files("options/run-options", "run/(case|folder/plan-file)", "workloads/(define-)?workload"),
  files(
    "system/(config|load-config|find-system|definition|(definition|role)-schema|system-fields)",
  ),
];
/** The public API's lists of exports, and programs that start as their own process. */
const exempt = [
  test,
  "^bench/",
  "-main\\.ts$",
  files("api/(index|parts|definitions|porcupine|compat/old-parts)"),
];

/** Source files outside an area may import only its entries. */
const area = (name, inside, entries) => ({
  name: `entries-of-${name}`,
  severity: "error",
  from: { pathNot: [inside, ...exempt] },
  to: { path: inside, pathNot: files(...entries) },
});

/** Source files in `from` may import only each other and `to`. */
const only = (name, from, to, except = []) => ({
  name,
  severity: "error",
  from: { path: from, pathNot: [test, ...except] },
  to: { path: "^(harness|workloads|systems-under-test|bench|tools)/", pathNot: [from, ...to] },
});
const layer = (folder, to) => only(`layer-${folder}`, harness(folder), to);

module.exports = {
  forbidden: [
    { name: "no-cycles", severity: "error", from: {}, to: { circular: true } },
    {
      name: "no-orphans",
      severity: "error",
      from: { orphan: true, pathNot: [test, "^bench/", "\\.d\\.ts$", "(^|/)main\\.ts$"] },
      to: {},
    },
    {
      name: "no-tests-in-code",
      comment: "Only tests and benchmarks may import test support.",
      severity: "error",
      from: { pathNot: [test, "^bench/"] },
      to: { path: test },
    },
    area("checking", "^(harness/(checkers|history)|workloads)/", [
      "checkers/(check-run|check-history|catalog)",
      "history/histories",
      "workloads/registry",
    ]),
    area("drivers", harness("drivers"), ["drivers/(drivers|sim-driver|planning|machine)"]),
    area("simulator", harness("simulator"), [
      "simulator/(simulator|tracing|engines|code/code|nodejs/randomness)",
    ]),
    area("report", harness("report"), ["report/(report|run-data|stories|suite-report)"]),
    area("software", harness("software"), ["software/software"]),
    {
      name: "old-names-end-at-input",
      severity: "error",
      from: { pathNot: [test, ...input] },
      to: { path: harness("compat") },
    },
    layer("core", []),
    layer("compat", [harness("core")]),
    layer("software", [harness("core")]),
    layer("porcupine-ts", []),
    layer("node", [harness("core")]),
    layer("generator", [harness("core")]),
    layer("history", [harness("core")]),
    layer("client", [harness("core"), "^harness/node/message.ts"]),
    layer("cluster", [belowCluster]),
    layer("simulator", [belowCluster, harness("cluster"), systemInterface]),
    layer("drivers", [
      belowCluster,
      harness("cluster", "simulator"),
      files("system/(system|registry|node-traits)"),
    ]),
    layer("checkers", [harness("core", "porcupine-ts", "history")]),
    layer("nemesis", [
      harness("core", "generator", "client"),
      "^harness/node/program.ts",
      clusterInterface,
    ]),
    layer("telemetry", [harness("core"), clusterInterface]),
    layer("report", [harness("core"), "^harness/node/compiled-entry.ts"]),
    layer("options", [harness("core", "compat")]),
    layer("system", [
      harness("core", "options", "node", "software", "cluster/server", "nemesis/aim", "compat"),
      "^harness/simulator/nodejs/randomness.ts",
      workloads,
    ]),
    layer("run/runner", [
      harness("core", "generator", "client", "nemesis", "history", "run/folder"),
      "^harness/node/program.ts",
      clusterInterface,
    ]),
    layer("run", belowRun),
    layer("hunt", [...belowRun, harness("run")]),
    layer("suite", [...belowRun, harness("run", "hunt")]),
    layer("setup", [...belowRun, harness("run", "hunt")]),
    layer("api", [...belowRun, builtInSystems, harness("run", "hunt", "suite")]),
    only("layer-workloads", "^workloads/", [
      harness("core", "generator", "client", "checkers", "compat"),
      "^harness/node/message.ts",
    ]),
    only(
      "layer-systems-under-test",
      "^systems-under-test/",
      [
        harness("core", "node"),
        "^harness/cluster/server/(client-host|endpoint|server|server-client)\\.ts$",
        "^harness/system/(define-system|definition|registry|settings)\\.ts$",
        systemInterface,
      ],
      [services],
    ),
    {
      name: "services-use-the-public-api",
      comment:
        "A user can copy the folder of a service, so it imports only its own files and `faultline`.",
      severity: "error",
      from: { path: `${services}([^/]+)/`, pathNot: test },
      to: {
        path: "^(harness|workloads|systems-under-test|bench|tools)/",
        pathNot: `${services}$1/`,
        dependencyTypesNot: ["aliased-tsconfig"],
      },
    },
    {
      name: "programs-do-no-io",
      comment: "Built-in node programs also run in the simulator, so they import no node:* module.",
      severity: "error",
      from: {
        path: "^systems-under-test/",
        pathNot: [test, "(^|/)main\\.ts$", "/servers/", services],
      },
      to: { dependencyTypes: ["core"] },
    },
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    exclude: { path: "(^|/)dist/|^bench/fixtures/(findings|real-bugs)/" },
    tsConfig: { fileName: "tsconfig.json" },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: {
      exportsFields: ["exports"],
      conditionNames: ["import", "types", "default"],
    },
  },
};
