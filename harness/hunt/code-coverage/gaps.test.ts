import { expect, test } from "vitest";
import { gapsIn } from "./gaps.ts";
import { ranked } from "./ranking.ts";
import { markedFile } from "./testing/marked-source.ts";

/** A comment at the end of a line gives the kind of the gap that starts there. */
const SOURCES = {
  "a.go": `
-func (s *store) vote(req request) error {
-  moved := 1
+  if err := s.load(); err != nil { // error
-    s.reset()
-    return nil
   }
+  if req.term < s.term && // logic
+    s.isVoter {
-    s.logger.Info("old term",
-      "term", req.term)
-    return nil
   }
+  if s.closed { // error
-    return ErrClosed
   }
+  if verbose { // logging
-    log.Printf("vote")
   }
+  switch req.kind {
-  case first: // logic
-    s.first()
+  case second: // logic
-    s.second()
   }
+  if s.isReady {
+    return nil
   }
-  if err := s.wait(); err != nil { // logic
-    return err
   }
-  return nil
+}`,
  "a.rs": `
+fn get(&self) -> Result<u8> {
+  match self.read() {
+    Ok(0) => self.hit(),
-    Ok(_) => self.fill(), // logic
-    Err(e) => { // error
-      self.close();
     }
   }
+  if self.is_full() { // error
-    return Err(Full);
   }
+  self.items
-    .len()
-}`,
  "a.c": `
+int put(int fd)
 {
+  if (write(fd, "a", 1) < 0) // error
-    return 0;
+  if (memcmp(a, b, 4) < 0) // logic
   {
-    *a = *b;
   }
+  if (!buffer) // error
-    goto fail;
+  if (is_small) {
+    append();
   } else { // logic
-    split();
   }
+}`,
  "A.java": `
 void sync() {
   try {
+    if (zxid > last) { // logic
-      LOG.warn("Truncating");
-      truncate(zxid);
+    } else if (zxid < 0) { // error
-      throw new IllegalStateException(
-        "negative");
     }
-  } catch (IOException e) { // error
-    shutdown();
-  } catch (GapException e) { // logic${"\n-    repair();".repeat(11)}
+  }
+}`,
};

test.each(Object.entries(SOURCES))(
  "finds and classifies the missed branches of %s",
  (name, text) => {
    const expected = text
      .split("\n")
      .flatMap((it, at) => (it.includes("// ") ? `${at + 1} ${it.split("// ")[1]}` : []));
    expect(gapsIn(markedFile(name, text)).map((it) => `${it.line} ${it.kind}`)).toEqual(expected);
  },
);

const BRANCH = "+if a {\n-  b()\n-  c()\n }\n+d()";

test("a function that never ran has no gaps, and missed lines without source form one", () => {
  const file = markedFile("a.go", BRANCH);
  const lines = file.lines.map((it) => ({ ...it, hasRun: false, hasFunctionRun: false }));
  expect(gapsIn({ ...file, lines })).toEqual([]);
  for (const source of [null, { ...file.source, isNewer: true }])
    expect(gapsIn({ ...file, source })).toMatchObject([{ line: 2, lastLine: 3, text: null }]);
});

test("own code comes first, then libraries, then RPC and metrics", () => {
  const names = ["store.go", "x/paxos/a.go", "x/btree/a.go", "x/grpc/a.go", "x/go-metrics/a.go"];
  const gaps = names.flatMap((it, at) => gapsIn(markedFile(it, BRANCH, at === 0)));
  expect(ranked(gaps.reverse()).map((it) => it.file.name)).toEqual(names);
});
