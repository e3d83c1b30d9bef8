import { rmSync } from "node:fs";
import { relative } from "node:path";
import { afterAll, expect, test } from "vitest";
import { nodeCommands } from "./node-command.ts";
import { runPrograms, writeProject } from "./testing/run-programs.ts";

const cwd = writeProject({
  "package.json": JSON.stringify({
    scripts: {
      start: `cross-env MODE='a b' node server.js --port \${PORT:-80} $EMPTY | pino-pretty`,
      premigrated: "tool up",
      migrated: "echo starting && npm start -- -v",
      built: "tsc && node dist",
      piped: "node server.js | grep x",
      loop: "npm run loop",
    },
  }),
  "apps/api/package.json": '{ "scripts": { "start": "nest start" } }',
  "node_modules/.bin/tool": "#!/usr/bin/env node",
  "node_modules/.bin/shim": '#!/bin/sh\nexec node  "$basedir/../shim/cli.js" "$@"',
});
afterAll(() => rmSync(cwd, { recursive: true }));

const commandsOf = (line: string) => nodeCommands(["sh", "-c", line], { cwd, env: {} });

test.each([
  ["node --no-warnings --import tsx server.ts -r x", "server.ts -r x"],
  ["npx -y tsx watch server.ts", "server.ts"],
  ["nodemon -w src --exec ts-node server.ts", "server.ts"],
  ["npm start", "server.js --port 80"],
  ["PORT=81 yarn --silent start --fast", "server.js --port 81 --fast"],
  ["node --run start", "server.js --port 80"],
  ["pnpm run migrated", "node_modules/.bin/tool up; server.js --port 80 -v"],
  [
    "npx tool a && pnpm exec shim b; yarn tool",
    "node_modules/.bin/tool a; node_modules/shim/cli.js b; node_modules/.bin/tool",
  ],
  ["npm start -w apps/api", "apps/api/src/main"],
  ["pnpm --filter @shop/api start", "apps/api/src/main"],
  ["cd apps && exec node 'a b.js'", "apps/a b.js"],
])("`%s` runs %s", (line, expected) => {
  const found = commandsOf(line).map(({ args, file }) => [relative(cwd, file), ...args].join(" "));
  expect(found.join("; ")).toBe(expected);
});

test.each([
  ["python3 server.py", "'python3' is not Node.js"],
  ["npx", "it names no program"],
  ["./apps", "'./apps' is not Node.js"],
  ["npm run absent", "has no script 'absent'"],
  ["npm run built", "'tsc' builds the project"],
  ["npm run piped", "needs a real shell"],
  ["node a.js & node b.js", "needs a real shell"],
  ['node "$(pwd)/a.js"', "needs a real shell"],
  ["npm run loop", "call each other in a loop"],
  ["node --frozen-intrinsics a.js", "the Node.js option --frozen-intrinsics"],
])("refuses `%s`", (line, reason) => {
  expect(() => commandsOf(line)).toThrow(reason);
});

test("runs the steps of a script with their environment files and preloaded modules", async () => {
  const start =
    "node first.cjs && NODE_OPTIONS='-r ./b.cjs' node --env-file .env --import ./c.mjs main.cjs && node first.cjs";
  const { endings, lines } = await runPrograms({
    command: ["npm", "start"],
    files: {
      "package.json": JSON.stringify({ scripts: { start } }),
      ".env": "NODE=overridden\nGREETING=hello",
      "first.cjs": "console.log(process.env.npm_lifecycle_event, process.env.GREETING);",
      "b.cjs": 'console.log("required", process.env.GREETING);',
      "c.mjs": 'console.log(await "imported");',
      "main.cjs": "console.log(process.env.NODE, require.main === module); process.exitCode = 3;",
    },
  });
  expect(lines).toEqual(["start undefined", "required hello", "imported", "n1 true"]);
  expect(endings).toEqual(["exited with status 3"]);
});
