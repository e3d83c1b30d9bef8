// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose variables look like placeholders.

import { chmodSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { defineSystem } from "../../system/define-system.ts";
import { envFunction } from "./application-roles.ts";
import { configurationFor } from "./configuration.ts";
import { detectProject as lookAroundIn } from "./detect-project.ts";

const folderWith = (files) => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-init-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
};

/** PATH holds only the folder's `bin`, so the Docker of this machine is never run. */
const lookAround = (folder, env = {}, warnings = []) =>
  lookAroundIn(folder, {
    env: { PATH: join(folder, "bin"), ...env },
    warn: (text) => warnings.push(text),
  });

const rolesIn = (services) =>
  lookAround(folderWith({ "compose.yaml": JSON.stringify({ name: "my_shop", services }) }));
const clientsIn = ({ roles }) => roles.filter(({ client }) => client).map(({ service }) => service);
/** The services, and the port that clients use. */
const summary = ({ roles, ...rest }) => ({
  ...rest,
  services: roles.map(({ service }) => service),
  port: roles.find(({ client }) => client).port,
});

test("every service that keeps running becomes a role", () => {
  const found = rolesIn({
    api: {
      build: ".",
      ports: ["3000"],
      deploy: { replicas: 2 },
      depends_on: { migrate: { condition: "service_completed_successfully" } },
    },
    "order-worker": { build: ".", command: "work", depends_on: ["db"], links: ["cache:kv"] },
    migrate: { build: ".", command: "migrate", depends_on: ["db"] },
    db: { image: "postgres:16", ports: ["15432:5432"] },
    cache: { image: "redis" },
    admin: { image: "docker.io/library/adminer:4", ports: ["8080:8080"] },
  });
  expect(found.jobs).toEqual(["migrate"]);
  const { system, text } = configurationFor(found, SYSTEMS);
  expect(system).toBe("my-shop");
  expect(text).toContain(`
  roles: {
    api: { count: 2, port: 3000, dependsOn: ["db"], client: Client },
    "order-worker": { dependsOn: ["db", "cache"] },
    db: { port: 5432 },
    cache: {},
    admin: { port: 8080 },
  },`);
  expect(text.match(/YOUR REQUESTS/g)).toHaveLength(1);
});

test.each([
  [
    { a: { image: "kv", expose: [1] }, b: { image: "kv", expose: [1] }, c: { image: "x" } },
    ["a", "b"],
  ],
  [{ api: { build: ".", expose: [1] }, proxy: { image: "nginx", ports: [80] } }, ["proxy"]],
  [
    { store: { image: "own", ports: [5432] }, web: { image: "own", environment: ["PORT=1"] } },
    ["web"],
  ],
  [{ worker: { build: ".", ports: [9100] }, web: { image: "web", ports: [80] } }, ["web"]],
  [{ db: { image: "postgres", ports: [5432] } }, ["db"]],
])("clients go to the application's entry point %#", (services, clients) => {
  expect(clientsIn(rolesIn(services))).toEqual(clients);
});

test("a service whose name is no valid role name gets another", () => {
  const services = ["kv", "kv1", "3proxy", "leader", "c", "x_"];
  const { roles } = rolesIn(Object.fromEntries(services.map((it) => [it, { expose: [1] }])));
  expect(roles.map(({ service }) => service)).toEqual(services);
  const definitions = roles.map(({ name, service }) => [name, { service }]);
  const system = defineSystem({
    name: "x",
    existing: { project: "x" },
    roles: Object.fromEntries(definitions),
  });
  expect(system.nodes.existing.services).toEqual(services);
});

test.each([
  [{ ports: ["127.0.0.1:8080:80/tcp"] }, 80],
  [{ ports: [{ target: 5000, published: 1 }] }, 5000],
  [{ ports: [9000] }, 9000],
  [{ ports: ["9090-9091:7080-7081"] }, 7080],
  [{ ports: ["53:53/udp", { target: 54, protocol: "udp" }, "[::1]:6001:6002"] }, 6002],
  [{ ports: null, expose: ["7000-7005/tcp"] }, 7000],
])("ports are those inside the container: %j", (service, port) => {
  const compose = JSON.stringify({ services: { web: { image: "web", ...service } } });
  expect(summary(lookAround(folderWith({ "compose.yml": compose })))).toMatchObject({ port });
});

test.each([
  [
    { "package.json": '{"scripts":{"start":"node src/server.js --quiet"}}' },
    ["node", "src/server.js", "--quiet"],
  ],
  [{ "package.json": '{"scripts":{"start":"tsc && node ."}}' }, ["npm", "start", "--silent"]],
  [{ "package.json": "{}", "app.py": "import http.server" }, ["python3", "app.py"]],
])("programs are started as people start them %#", (files, command) => {
  expect(lookAround(folderWith(files))).toMatchObject({ kind: "program", command });
});

test("an application gets roles for its API, workers, migrations and servers", () => {
  const scripts = {
    start: "node api.js",
    "start:worker": "tsx worker.ts",
    "db:migrate": "knex migrate:latest",
  };
  const found = lookAround(
    folderWith({
      "package.json": JSON.stringify({ scripts, dependencies: { pg: "8" } }),
      "compose.yaml": "services: { cache: { image: 'redis:7' } }",
      ".env.example": "PG_URL=postgres://me:x@localhost/shop\nREDIS_HOST=localhost\nLEVEL=info",
    }),
  );
  expect(found).toMatchObject({
    kind: "application",
    api: ["node", "api.js"],
    workers: { worker: ["npm", "run", "--silent", "start:worker"] },
    migration: ["npm", "run", "--silent", "db:migrate"],
    compose: null,
  });
  const env = new Function(
    `${envFunction(found).replace(/: ServerNode<.*>\)/, ")")} return env;`,
  )();
  const roles = { db: [{ host: "db1", port: 5 }], redis: [{ host: "redis1", port: 6 }] };
  expect(env({ port: 1, roles })).toEqual({
    PG_URL: "postgres://postgres@db1:5/postgres",
    REDIS_HOST: "redis1",
    LEVEL: "info",
    PORT: "1",
  });
});

test("a Procfile names the processes", () => {
  const files = {
    Procfile: "web: flask run --port $PORT\r\nworker: celery -A tasks worker\r\n",
    "requirements.txt": "celery\nredis>=4",
  };
  expect(lookAround(folderWith(files))).toMatchObject({
    api: ["sh", "-c", "flask run --port $PORT"],
    workers: { worker: ["celery", "-A", "tasks", "worker"] },
    hasRedis: true,
    hasPostgres: false,
  });
});

test("detects a Maelstrom program and an empty folder", () => {
  const node = 'reply({ type: "init_ok" })';
  expect(lookAround(folderWith({ "node.js": node }))).toEqual({
    kind: "maelstrom",
    file: "node.js",
  });
  expect(lookAround(folderWith({}))).toEqual({ kind: "nothing" });
});

test("a file that cannot be read is named", () => {
  expect(() => lookAround(folderWith({ "compose.yaml": "a: [" }))).toThrow(
    /compose.yaml cannot be read/,
  );
});

const ONE = "services: { a: { image: kv, ports: ['1:7000'] } }";

test.each([
  ["${UNSET:-depot}", "depot"],
  ["${EMPTY:-depot}", "depot"],
  ["a${EMPTY-depot}", "a"],
  ["${UNSET-depot}", "depot"],
  ["$SET-${SET}", "x-x"],
  ["${UNSET:-${EMPTY:-${SET}y}z}", "xyz"],
  ["${SET:+a}${EMPTY:+b}${EMPTY+c}${UNSET+d}", "ac"],
  ["${SET:?no}${EMPTY?no}${SET:-${UNSET:?no}}", "xx"],
  ["$$SET$1", "set1"],
  ["_My.Shop", "myshop"],
])("the project name %s is %s", (name, project) => {
  const folder = folderWith({ "compose.yaml": `name: "${name}"\n${ONE}` });
  expect(lookAround(folder, { SET: "x", EMPTY: "" })).toMatchObject({ project });
});

test.each([
  ["N=a # comment", {}, "a"],
  ["\uFEFF# comment\r\n\r\nexport N = 'a' # comment\r\n", {}, "a"],
  ['M=b\nKEY="two\nlines"\nN="a${M}"\nUNSET\n', {}, "ab"],
  ["M=b\nN='a$M'", {}, "am"],
  ["N=a", { N: "shell" }, "shell"],
  ["N=a\nCOMPOSE_PROJECT_NAME=b", {}, "b"],
])(".env %j with the environment %j names the project %s", (text, env, project) => {
  const folder = folderWith({ "compose.yaml": `name: $N\n${ONE}`, ".env": text });
  expect(lookAround(folder, env)).toMatchObject({ project });
});

test.each([
  [
    "extends, across files and in a chain",
    {
      "compose.yaml": `services:
        web: { image: nginx }
        a: { extends: { file: common/base.yaml, service: node } }
        b: { extends: a }
        c: { build: ./common, expose: [1] }`,
      "common/base.yaml":
        "services: { node: { extends: root, expose: [7000] }, root: { build: . } }",
    },
    { services: ["web", "a", "b", "c"], port: 7000 },
  ],
  [
    "an override file",
    {
      "compose.yaml": `name: one\n${ONE}`,
      "compose.override.yml": "name: two\nservices: { a: { ports: [9] }, b: { image: kv } }",
    },
    { project: "two", services: ["a", "b"], port: 7000 },
  ],
  [
    "!override and !reset",
    {
      "compose.yaml": "services: { a: { image: kv, ports: [1], expose: [2] }, b: { image: kv } }",
      "compose.override.yaml":
        "services:\n  a: { ports: !reset [], expose: !override [3] }\n  b: !reset null",
    },
    { services: ["a"], port: 3 },
  ],
  [
    "COMPOSE_FILE and include",
    {
      ".env": "COMPOSE_FILE=stack.yaml",
      "stack.yaml": "include: [db/compose.yaml]",
      "db/compose.yaml": "services: { db: { image: kv, expose: [$PORT] } }",
      "db/.env": "PORT=5432",
    },
    { file: "stack.yaml", services: ["db"], port: 5432 },
  ],
  [
    "profiles and replicas",
    {
      ".env": "COMPOSE_PROFILES=on",
      "compose.yaml": `services:
        web: { image: nginx }
        a: { image: kv, profiles: [on], deploy: { replicas: 3 }, expose: [7000] }
        b: { image: kv, profiles: [off] }
        c: { image: kv, scale: 0 }`,
    },
    { services: ["web", "a"], port: 7000 },
  ],
])("without Docker Compose: %s", (_, files, expected) => {
  expect(summary(lookAround(folderWith(files)))).toMatchObject(expected);
});

test.each([
  ["name: ${N:?set it}", /compose.yaml: name.* N .*set it/],
  ["name: ${N/a/b}", /compose.yaml: name.*N\/a\/b/],
  ["name: ${N", /compose.yaml: name/],
  ["services: [a]", /services must be a mapping/],
  ["services: { a: 5 }", /services.a must be a mapping/],
  ["services: { a: { extends: b } }", /services.a extends b/],
  ["services: { a: { extends: b }, b: { extends: a } }", /extends itself/],
  ["services: { a: { extends: { file: no.yaml, service: b } } }", /no.yaml cannot be read/],
  ["include: [compose.yaml]", /includes itself/],
])("%s is refused", (compose, message) => {
  expect(() => lookAround(folderWith({ "compose.yaml": compose }))).toThrow(
    expect.objectContaining({ exitCode: 254, message: expect.stringMatching(message) }),
  );
});

test("a broken .env is an error only in a Compose project", () => {
  const env = { ".env": 'A=1\nB="open' };
  expect(lookAround(folderWith(env))).toEqual({ kind: "nothing" });
  expect(() => lookAround(folderWith({ ...env, "compose.yaml": ONE }))).toThrow(/\.env, line 2/);
});

test.each([
  ["services:", /no service/],
  ["services: { a: }", /no TCP port/],
  ["services: { a: { image: $IMAGE, expose: [1] } }", /services.a.image.*IMAGE/],
])("%s gets a warning", (compose, warning) => {
  const warnings = [];
  lookAround(folderWith({ "compose.yaml": compose }), {}, warnings);
  expect(warnings).toEqual([expect.stringMatching(warning)]);
});

const RESOLVED = '{"name":"resolved","services":{"b":{"ports":[{"target":9000}]}}}';

test.each([
  [`test "$1 $2" = "compose config" && test -f compose.yaml && echo '${RESOLVED}'`, 9000, []],
  ["echo 'docker: unknown command: docker compose' >&2; exit 1", 7000, []],
  ["echo 'env file not found' >&2; exit 1", 7000, [expect.stringContaining("env file not found")]],
  ["echo nonsense", 7000, [expect.stringContaining("not a Compose project")]],
])("with a docker that does %s, the port is %d", (script, port, expected) => {
  const folder = folderWith({ "compose.yaml": ONE, "bin/docker": `#!/bin/sh\n${script}\n` });
  chmodSync(join(folder, "bin/docker"), 0o755);
  const warnings = [];
  expect(summary(lookAround(folder, {}, warnings))).toMatchObject({ port });
  expect(warnings).toEqual(expected);
});

test("an application that is a package gets that package's database, a valid name and literal variables", () => {
  const found = lookAround(
    folderWith({
      "package.json": '{"scripts":{"start":"cms start"},"dependencies":{"@a/b":"1","other":"1"}}',
      "node_modules/@a/b/package.json": '{"bin":{"cms":"cli.js"},"dependencies":{"pg":"8"}}',
      "node_modules/other/package.json": '{"dependencies":{"redis":"4"}}',
      ".env.example": `# Secrets\n2FA_ISSUER=\nHASH=$2b$10$abc\nKEY=\${YOUR API KEY}\n`,
    }),
  );
  expect(found).toMatchObject({ kind: "application", hasPostgres: true, hasRedis: false });
  const { system, text } = configurationFor({ ...found, name: "My App_2" }, []);
  expect(system).toBe("my-app-2");
  for (const code of ['"2FA_ISSUER": ""', '"$2b$10$abc"', '{YOUR API KEY}"'])
    expect(text).toContain(code);
});

test("finds a package's main file, and the applications of a monorepo", () => {
  const folder = folderWith({
    "pnpm-workspace.yaml": "packages: ['apps/*']",
    "apps/README.md": "",
    "apps/api/package.json": '{"main":"run.js","dependencies":{"express":"5"}}',
    "apps/api/run.js": "",
  });
  expect(lookAround(folder)).toEqual({ kind: "monorepo", folders: ["apps/api"] });
  expect(lookAround(join(folder, "apps/api"))).toMatchObject({ api: ["node", "run.js"] });
});
