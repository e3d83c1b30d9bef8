import { join, relative } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { sourceFinder } from "./sources.ts";
import { folderWith, markedFile } from "./testing/marked-source.ts";

const FOUND = [
  ["example.com/store/db/db.go", "project/server/db/db.go"],
  ["github.com/Big/lib@v1.2.0/Lib.go", "modules/github.com/!big/lib@v1.2.0/Lib.go"],
  ["/go/pkg/mod/a.org/lib@v1.0.0/lib.go", "modules/a.org/lib@v1.0.0/lib.go"],
  ["b.org/lib@v1.0.0/lib.go", "project/vendor/b.org/lib/lib.go"],
  ["/build/registry/src/old-1/sled-0.3.0/lib.rs", "cargo/registry/src/new-2/sled-0.3.0/lib.rs"],
  ["src/main.rs", "project/node/src/main.rs"],
  ["../lib/wal.c", "project/lib/wal.c"],
  ["/container/src/tree.cc", "project/src/tree.cc"],
  ["org/kv/Store.java", "project/src/main/java/org/kv/Store.java"],
];
const OTHERS = ["project/main.go", "project/a/twice.c", "project/b/twice.c", "project/notes.txt"];
const root = folderWith({
  ...Object.fromEntries([...FOUND.map((it) => it[1]), ...OTHERS].map((it) => [it, "a\r\nb\r\n"])),
  "project/server/go.mod": "module example.com/store\n",
});
vi.stubEnv("GOMODCACHE", join(root, "modules")).stubEnv("CARGO_HOME", join(root, "cargo"));
afterAll(() => vi.unstubAllEnvs());
const sourceOf = sourceFinder(join(root, "project"));

test.each(FOUND)("finds %s", (name, path) => {
  const source = sourceOf(markedFile(name, "+"));
  expect(relative(root, source.path)).toBe(path);
  expect(source).toMatchObject({ texts: ["a", "b"], isNewer: false });
  const ofOldBuild = sourceOf({ ...markedFile(name, "+"), builtMs: 1 });
  expect(ofOldBuild.isNewer).toBe(path.startsWith("project"));
});

test.each(["other.org/server/main.go", "twice.c", "notes.txt"])("has no source for %s", (name) => {
  expect(sourceOf(markedFile(name, "+"))).toBeNull();
});
