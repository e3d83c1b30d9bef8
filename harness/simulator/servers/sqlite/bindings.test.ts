import { createRequire, isBuiltin } from "node:module";
import { describe, expect, test } from "vitest";
import { runPrograms } from "../../nodejs/testing/run-programs.ts";

/** Compiling it takes minutes, so it is no dependency. To test it, install it in a folder of NODE_PATH. */
function betterSqlitePath() {
  try {
    return createRequire(import.meta.url).resolve("better-sqlite3");
  } catch {
    return null;
  }
}

const BINDINGS = [
  ["node:sqlite", isBuiltin("node:sqlite"), 'require("node:sqlite").DatabaseSync'],
  ["better-sqlite3", betterSqlitePath() !== null, `require("${betterSqlitePath()}")`],
];

for (const [name, isHere, expression] of BINDINGS)
  describe.skipIf(!isHere)(`${name}, if this Node.js has it`, () => {
    const run = (body, scenario = {}) =>
      runPrograms({
        files: { "main.cjs": `const Database = ${expression}, fs = require("fs");\n${body}` },
        ...scenario,
      });

    test.each(["kill", "losePower"])(
      "%s keeps commits and drops an open transaction",
      async (fault) => {
        const program = `
        fs.mkdirSync("data", { recursive: true });
        const db = new Database("data/app.db");
        db.exec("create table if not exists t (n); insert into t values (1), (2)");
        console.log(db.prepare("select count(*) n from t").get().n);
        db.exec("begin; insert into t values (3)");
        db.prepare("select * from t").iterate().next();
        setInterval(() => {}, 1000);`;
        const drive = async (cluster, wait) => {
          await wait(100);
          await cluster.processes[fault]("n1");
          await cluster.processes.restart("n1");
          await wait(100);
          return cluster.limits();
        };
        for (const seed of [1, 2]) {
          const { lines, result } = await run(program, { nodeCount: 2, drive, seed });
          expect(lines.toSorted()).toEqual(["n1 2", "n1 4", "n2 2"]);
          expect(result).toMatchObject([{ kind: "simulator-limit" }]);
        }
      },
    );

    test("time and randomness follow the simulator", async () => {
      const program = `
        const db = new Database(":memory:");
        db.exec("create table t (at default current_timestamp); create index i on t (date(at))");
        setTimeout(() => {
          db.exec("insert into t default values");
          const row = db.prepare(\`select at, datetime('now', '+1 day') a, strftime('%H') b,
            typeof(unixepoch()) || typeof(unixepoch('subsec')) c, date(0, 'unixepoch') d, date(null) e from t\`).get();
          console.log(Object.values(row).join());
          console.log(db.prepare("select random() || hex(randomblob(4)) r").get().r);
        }, 7_200_000);`;
      const drive = (_, wait) => wait(8_000_000);
      const { lines } = await run(program, { drive });
      expect(lines[0]).toBe("2026-01-01 02:00:00,2026-01-02 02:00:00,02,integerreal,1970-01-01,");
      expect((await run(program, { drive })).lines).toEqual(lines);
      expect((await run(program, { drive, seed: 2 })).lines[1]).not.toBe(lines[1]);
    });

    test("a program can look for its database, rename it and delete it", async () => {
      const { lines } = await run(`
        const tables = (path) => new Database(path).prepare("select count(*) n from sqlite_master").get().n;
        const db = new Database("a.db");
        db.exec("create table t (n)");
        try { db.exec("nonsense") } catch (error) { console.log(error instanceof (Database.SqliteError ?? Error)) }
        db.close();
        fs.renameSync("a.db", "b.db");
        console.log(fs.existsSync("b.db"), tables("b.db"), tables("a.db"));
        fs.unlinkSync("b.db");
        console.log(tables("b.db"));
        try { tables("missing/c.db") } catch { console.log("no folder") }`);
      expect(lines).toEqual(["true", "true 1 0", "0", "no folder"]);
    });

    test.each(["attach 'other.db' as other", "vacuum into 'copy.db'"])(
      "%s is refused",
      async (sql) => {
        await expect(run(`new Database("a.db").exec("${sql}")`)).rejects.toThrow(
          "n1 used SQLite's",
        );
      },
    );
  });
