import fs from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { fileURLToPath } from "node:url";
import { clientHost } from "../../cluster/server/client-host.ts";
import { createDispatcher } from "./fetch.ts";
import { Loader } from "./modules/loader.ts";
import { type Patch, patchFunction } from "./patches.ts";
import { outside, type SimProcess } from "./sim-process.ts";
import { viaSuspension } from "./thread-pool.ts";

const require = createRequire(import.meta.url);

/** Drivers look at files to describe their machine, or to find their own version. */
const FILE_PROMISES = {
  ...fs.promises,
  access: async (...args: Parameters<typeof fs.accessSync>) => fs.accessSync(...args),
  readFile: async (...args: Parameters<typeof fs.readFileSync>) => fs.readFileSync(...args),
};

function builtin(name: string): unknown {
  const bare = name.replace("node:", "");
  if (bare === "fs/promises") return FILE_PROMISES;
  return bare === "fs" ? { ...fs, promises: FILE_PROMISES } : require(name);
}

/** The packages of one run's clients. */
function loaderOf({ importing }: SimProcess): Loader {
  const loader: Loader = new Loader({
    project: { conditions: [], tsconfig: undefined },
    provided(name) {
      if (!isBuiltin(name)) return undefined;
      return /^(node:)?module$/.test(name) ? loader.Module : outside(() => builtin(name));
    },
    // The shipped clients' packages use addons only for speed, and work without them.
    loadAddon(file) {
      throw new Error(`a simulated client cannot load the addon ${file}`);
    },
    importing,
  });
  return loader;
}

function imports(): Map<string, Promise<object>> {
  return new Map();
}

export const CLIENT_PACKAGE_PATCHES: readonly Patch[] = [
  patchFunction(clientHost, "importPackage", (process, [specifier]) => {
    const known = process.local(imports);
    if (!known.has(specifier))
      known.set(
        specifier,
        process.local(loaderOf).es.import(specifier, fileURLToPath(import.meta.url)),
      );
    return known.get(specifier);
  }),
  viaSuspension(clientHost, "importOwn"),
  patchFunction(clientHost, "httpAgent", async (process) => process.local(createDispatcher)),
];
