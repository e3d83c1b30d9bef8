import { expect, test } from "vitest";
import { originOfGoFile, readBuildInfo } from "./build-info.ts";

function sectionOf(module: string): Buffer {
  const marker = "-".repeat(16);
  const text = `${marker}mod\t${module}\t(devel)\ndep\tb.io/wal\tv1.0.0\n=>\t../wal\t(devel)\n${marker}`;
  return Buffer.from(`${"\x02".repeat(32)}\x06go1.22${String.fromCharCode(text.length)}${text}`);
}

test.each([
  ["kv", "", "kv/store.go", "own"],
  ["kv", "", "net/http/server.go", "library"],
  ["kv", "", "kv/api.pb.go", "library"],
  ["kv", "", "b.io/wal@v1.0.0/wal.go", "own"],
  ["raft", "", "github.com/hashicorp/raft@v1.7.0/raft.go", "dependency"],
  ["kv", "/go/src/", "/go/src/sync/mutex.go", "library"],
  ["kv", "/go/src/", "/app/store.go", "own"],
  ["a.io/kv", "/go/src/", "/src/a.io/kv/vendor/c.io/log/log.go", "dependency"],
  ["go.etcd.io/etcd/server/v3", "/go/src/", "/mod/go.etcd.io/etcd/raft/v3@v3.5.0/log.go", "own"],
  ["go.etcd.io/etcd/server/v3", "/go/src/", "/mod/go.etcd.io/bbolt@v1.3.0/db.go", "dependency"],
  ["github.com/Me/kv", "/go/src/", "/mod/github.com/!me/kv@v1.0.0/db.go", "own"],
  ["github.com/me/kv", "", "github.com/me/log@v1.0.0/log.go", "dependency"],
])("in the module %s with the root '%s', %s is %s", (module, root, file, origin) => {
  expect(originOfGoFile(file, root, readBuildInfo(sectionOf(module)))).toBe(origin);
});
