import type { Application } from "./application.ts";

const DB = "roles.db[0]";
const REDIS = "roles.redis[0]";
const POSTGRES_URL = `\`postgres://postgres@\${${DB}.host}:\${${DB}.port}/postgres\``;
const REDIS_URL = `\`redis://\${${REDIS}.host}:\${${REDIS}.port}\``;
const POSTGRES_VARIABLE = /^(?:PG_?|POSTGRES(?:QL)?_|DB_|DATABASE_)([A-Z]+)$/;

/** The code for the variable of each part of PostgreSQL's address. The role has one user and one database. */
const POSTGRES_PARTS: Readonly<Record<string, string>> = {
  HOST: `${DB}.host`,
  PORT: `String(${DB}.port)`,
  USER: '"postgres"',
  USERNAME: '"postgres"',
  NAME: '"postgres"',
  DB: '"postgres"',
  DATABASE: '"postgres"',
  URL: POSTGRES_URL,
};
const REDIS_PARTS: Readonly<Record<string, string>> = {
  REDIS_HOST: `${REDIS}.host`,
  REDIS_PORT: `String(${REDIS}.port)`,
  REDIS_PASSWORD: '""',
  REDIS_URL,
};

/** The roles of the application's servers. */
export function serversOf({ hasPostgres, hasRedis }: Application): readonly string[] {
  return [...(hasPostgres ? ["db"] : []), ...(hasRedis ? ["redis"] : [])];
}

/** The lines of `roles` in the configuration. The API gets the client named `Client`. */
export function roleLines(application: Application): readonly string[] {
  const { api, hasPostgres, hasRedis, migration, workers } = application;
  const servers = serversOf(application);
  const needed = migration ? [...servers, "migrate"] : servers;
  const role = (command: readonly string[], dependsOn: readonly string[], more: string): string =>
    `{ command: ${listOf(command)}, dependsOn: ${listOf(dependsOn)}, env, ${more} },`;
  const taken = ["api", "c", ...needed];
  return [
    ...(hasPostgres ? ['db: postgresql.role({ isolation: "read-committed" }),'] : []),
    ...(hasRedis
      ? ['redis: redis.role({ count: 1, appendonly: "yes", appendfsync: "always" }),']
      : []),
    ...(migration ? [`migrate: ${role(migration, servers, "once: true")}`] : []),
    `api: ${role(api, needed, "restartOnExit: true, client: Client")}`,
    ...Object.entries(workers).map(([name, command]) => {
      const key = keyOf(taken.includes(name) ? `${name}-worker` : name);
      return `${key}: ${role(command, needed, "restartOnExit: true")}`;
    }),
  ];
}

/** The code of the `env` function: the variables of `.env.example`, with the addresses of the roles in place of the examples. */
export function envFunction(application: Application): string {
  const { hasPostgres, hasRedis, variables } = application;
  const codeOf = (name: string, value: string): string => {
    const postgres = /^postgres/.test(value) && value.includes("://") ? POSTGRES_URL : undefined;
    const redis = /^rediss?:\/\//.test(value) ? REDIS_URL : undefined;
    return (
      (hasPostgres && (postgres ?? POSTGRES_PARTS[POSTGRES_VARIABLE.exec(name)?.[1] ?? ""])) ||
      (hasRedis && (redis ?? REDIS_PARTS[name])) ||
      JSON.stringify(value)
    );
  };
  const given = Object.entries(variables).map(([name, value]) => [name, codeOf(name, value)]);
  const isMissing = (role: string): boolean => given.every(([, code]) => !code?.includes(role));
  const all = {
    ...Object.fromEntries(given),
    ...(hasPostgres && isMissing(DB) && { DATABASE_URL: POSTGRES_URL }),
    ...(hasRedis && isMissing(REDIS) && { REDIS_URL }),
    HOST: "host",
    PORT: "String(port)",
  };
  const names = serversOf(application).map((name) => JSON.stringify(name));
  const parameter =
    names.length === 0
      ? "{ host, port }: ServerNode<never>"
      : `{ host, port, roles }: ServerNode<${names.join(" | ")}>`;
  const lines = Object.entries(all).map(([name, code]) => `  ${keyOf(name)}: ${code},\n`);
  return `const env = (${parameter}) => ({\n${lines.join("")}});\n`;
}

function keyOf(name: string): string {
  return /^[a-z_]\w*$/i.test(name) ? name : JSON.stringify(name);
}

function listOf(words: readonly string[]): string {
  return `[${words.map((word) => JSON.stringify(word)).join(", ")}]`;
}
