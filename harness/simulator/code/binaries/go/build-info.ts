import { Cursor } from "../cursor.ts";
import type { Origin } from "../function-sites.ts";

/** A part of what `go version -m` prints. */
export interface BuildInfo {
  /** Such as `go1.22.3`. */
  readonly version: string;
  /** The main module's repository, and the modules that come from local folders. */
  readonly ownPaths: readonly string[];
  readonly hasModules: boolean;
}

const HAS_INLINE_STRINGS = 2;
const GENERATED = /^$|^[<?]|[._]pb(\.\w+)?\.go$|(^|\/)_cgo_|\.s$/;
/** On these hosts, the name of a repository has two parts. */
const REPOSITORY =
  /^((github\.com|gitlab\.com|bitbucket\.org|codeberg\.org|gitee\.com|git\.sr\.ht|golang\.org)\/[^/]+\/|[^/]*\.[^/]*\/)?[^/]+/;

export function readBuildInfo(section: Buffer): BuildInfo {
  if (!(section.readUInt8(15) & HAS_INLINE_STRINGS))
    throw new Error("it was built with a Go older than 1.18");
  const cursor = new Cursor(section, 32);
  const next = (): Buffer => {
    const size = cursor.varint();
    cursor.at += size;
    return section.subarray(cursor.at - size, cursor.at);
  };
  const version = next().toString();
  const text = next().subarray(16, -16).toString();
  const main = (/^mod\t(\S+)/m.exec(text) ?? /^path\t(\S+)/m.exec(text))?.[1] ?? "";
  const local = [...text.matchAll(/^dep\t(\S+)\t(\(devel\)|.*\n=>\t[./])/gm)].map(
    (it) => it[1] as string,
  );
  return {
    version,
    ownPaths: [REPOSITORY.exec(main)?.[0] ?? "command-line-arguments", ...local],
    hasModules: /^(mod|dep)\t/m.test(text),
  };
}

/** @param root the folder of the standard library, which is empty after `-trimpath`. */
export function originOfGoFile(file: string, root: string, info: BuildInfo): Origin {
  if (
    GENERATED.test(file) ||
    (root ? file.startsWith(root) : /^(runtime|internal|sync|vendor)\//.test(file))
  )
    return "library";
  // The module cache writes a capital letter as `!` and the small letter.
  const path = file
    .replace(/^.*\/vendor\//, "")
    .replace(/!([a-z])/g, (_, it: string) => it.toUpperCase());
  if (info.ownPaths.some((it) => isInModule(path, it))) return "own";
  if (/@v\d|\/vendor\//.test(file)) return "dependency";
  if (/^[./]/.test(file))
    return !info.hasModules && /\/src\/\w+\.[\w.]+\//.test(file) ? "dependency" : "own";
  if (!file.includes("/")) return "own";
  return root || /^[^/]*\./.test(file) ? "dependency" : "library";
}

function isInModule(path: string, module: string): boolean {
  return [`${module}/`, `${module}@`].some(
    (it) => path.startsWith(it) || (module.includes(".") && path.includes(`/${it}`)),
  );
}
