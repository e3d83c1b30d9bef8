import { createHash } from "node:crypto";
import { type CodeTable, KIND } from "../table.ts";
import { cachedTable, cacheTable } from "../table-cache.ts";
import type { Archive } from "./archives.ts";

/** The start of a package name that many projects share. */
const SHARED_PREFIX =
  /^((com|org|net|dev|edu|info|\w\w)\.)*((apache|eclipse|github|gitlab|google)\.)?/;

const tables = new Map<string, CodeTable>();

/** The program's own code is each folder of classes, and the packages of the main class's project. */
export function tableOfArchive(archive: Archive, name: string, mainClass: string): CodeTable {
  const project = projectOfClass(mainClass);
  const key = [archive.digest, name, project].join();
  const table = tables.get(key) ?? newTable(archive, name, project);
  tables.set(key, table);
  return table;
}

/** `kafka` for both `kafka.Kafka` and `org.apache.kafka.common.Node`. */
export function projectOfClass(name: string): string {
  const inPackage = name.split(".").slice(0, -1).join(".");
  return inPackage.replace(SHARED_PREFIX, "").split(".")[0] as string;
}

function newTable(archive: Archive, name: string, project: string): CodeTable {
  const { isFolder, sites } = archive;
  const classOf = (file: number): string =>
    (sites.texts[file] as string).replace(/\.[^/]*$/, "").replaceAll("/", ".");
  const ownFiles = new Set(
    [...new Set(sites.files)].filter((it) => isFolder || projectOfClass(classOf(it)) === project),
  );
  const kinds = sites.kinds.map(
    (it, site) => it | KIND.stallable | (ownFiles.has(sites.files[site] as number) ? KIND.own : 0),
  );
  const digest = createHash("sha256")
    .update(archive.digest)
    .update(kinds)
    .digest("hex")
    .slice(0, 32);
  const table: CodeTable = {
    ...sites,
    kinds,
    digest,
    name,
    runtime: "jvm",
    offsets: new Uint32Array(),
    parking: null,
  };
  if (cachedTable(digest) === null) cacheTable(table);
  return table;
}
