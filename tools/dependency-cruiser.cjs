// Enforces the layers in ARCHITECTURE.md: a folder may import only the folders that are listed for it.

const harness = (...folders) => `^harness/(${folders.join("|")})/`;
const test = "\\.(test|contract)\\.tsx?$|/(fixtures|testing)/";

/** Interfaces that lower layers are written against, although they are defined next to their implementations. */
const clusterInterface = "^harness/cluster/([^/]+|server/server)\\.ts$";
const systemInterface = "^harness/system/system\\.ts$";
/** The one file in checkers/ that imports workloads, because some checkers are defined there. */
const checkerRegistry = "^harness/checkers/registry\\.ts$";
/** Translates the names of earlier releases. It imports only core, so lower layers may import it. */
const oldNames = "^harness/api/compat/old-(names|suite-keys|system-forms)\\.ts$";
const services = "^systems-under-test/services/";
const workloads = "^workloads/";
const builtInSystems = "^systems-under-test/";
const base = harness(
  "core",
  "node",
  "client",
  "generator",
  "cluster",
  "simulator",
  "nemesis",
  "checkers",
);
const belowRun = [
  base,
  workloads,
  harness("options", "system", "history", "report", "telemetry"),
  oldNames,
];

/** Source files in `from` may import only each other and `to`. */
const only = (name, from, to, except = []) => ({
  name,
  severity: "error",
  from: { path: from, pathNot: [test, ...except] },
  to: { path: "^(harness|workloads|systems-under-test|bench|tools)/", pathNot: [from, ...to] },
});
const layer = (folder, to, except) => only(`layer-${folder}`, harness(folder), to, except);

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
    layer("core", []),
    only("layer-old-names", oldNames, [harness("core")]),
    layer("porcupine-ts", []),
    layer("node", [harness("core")]),
    layer("generator", [harness("core")]),
    layer("history", [harness("core")]),
    layer("client", [harness("core"), "^harness/node/message.ts"]),
    layer("simulator", [harness("core", "node", "client", "cluster/common"), clusterInterface]),
    layer("cluster", [harness("core", "node", "client")], [harness("cluster/sim")]),
    layer("cluster/sim", [harness("core", "node", "client", "cluster", "simulator")]),
    layer("checkers", [harness("core", "porcupine-ts"), oldNames], [checkerRegistry]),
    layer("nemesis", [
      oldNames,
      harness("core", "generator", "client"),
      "^harness/node/program.ts",
      clusterInterface,
    ]),
    layer("telemetry", [harness("core"), clusterInterface]),
    layer("report", [harness("core"), oldNames, "^harness/node/compiled-entry.ts"]),
    layer("options", [harness("core"), oldNames]),
    layer("system", [
      harness("core", "options", "node", "cluster/server", "nemesis/aim"),
      "^harness/simulator/nodejs/randomness.ts",
      workloads,
      oldNames,
    ]),
    layer("run/runner", [
      harness("core", "generator", "client", "nemesis", "history", "run/folder"),
      "^harness/node/program.ts",
      clusterInterface,
    ]),
    layer("run", belowRun),
    layer("hunt", [...belowRun, harness("run")]),
    layer("suite", [...belowRun, harness("run", "hunt")]),
    layer("setup", [...belowRun, harness("run")]),
    layer("api", [...belowRun, builtInSystems, harness("run", "hunt", "suite")]),
    only("layer-workloads", "^workloads/", [
      harness("core", "generator", "client", "checkers"),
      oldNames,
      "^harness/node/message.ts",
    ]),
    only(
      "layer-systems-under-test",
      "^systems-under-test/",
      [
        harness("core", "node"),
        "^harness/cluster/server/server.ts",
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
