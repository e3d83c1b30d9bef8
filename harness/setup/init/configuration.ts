import { assertNever } from "../../core/assert.ts";
import type { Registry } from "../../system/registry.ts";
import type { AntithesisProject } from "./antithesis.ts";
import { envFunction, roleLines } from "./application-roles.ts";
import type { ComposeRole } from "./compose-roles.ts";
import type { ComposeProject, DetectedProject } from "./detect-project.ts";
import { replicatedServer } from "./replicated-server.ts";

/** The heading of the one part of the file that the user has to write. */
export const MARK = "YOUR REQUESTS";

/** The text of a `faultline.config.ts`, and the name of its system. */
export interface Configuration {
  readonly system: string;
  readonly text: string;
}

/** Generates a runnable configuration. Its comments point out the values that are guesses. */
export function configurationFor(
  found: Exclude<DetectedProject, { readonly kind: "maelstrom" | "monorepo" }>,
  registry: Registry,
): Configuration {
  switch (found.kind) {
    case "project":
      return ofProject(found, registry);
    case "antithesis":
      return ofAntithesis(found, registry);
    case "application":
      return ofApplication(found, registry);
    case "compiled": {
      const system = unusedName(found.name, registry);
      return { system, text: replicatedServer(system, found) };
    }
    case "program":
      return ofProgram([
        `// From ${found.from}. Each node is a separate process that gets its address in the variables HOST and PORT.`,
        `command: [${found.command.map(text).join(", ")}],`,
        ...PORT_AND_ENV,
      ]);
    case "nothing":
      return ofProgram(
        [
          "// Replace this example with your program. It has a bug: nodes do not replicate writes, so reads are stale.",
          'command: ["node", "--eval", STORE],',
          ...PORT_AND_ENV,
        ],
        EXAMPLE,
      );
    default:
      return assertNever(found);
  }
}

const PORT_AND_ENV = [
  "port: 8080, // for containers; each local process gets a free port",
  "env: ({ name, host, port, nodes }) => ({",
  "  HOST: host, // Listen only here. Without root, other interfaces are open to your network.",
  "  PORT: String(port),",
  "  NODE: name,",
  `  NODES: nodes.map((node) => \`http://\${node.host}:\${node.port}\`).join(" "),`,
  "}),",
];

const EXAMPLE = `
const STORE = \`
  const values = new Map();
  require("node:http").createServer(async (request, response) => {
    let body = "";
    for await (const chunk of request) body += chunk;
    if (request.method === "PUT") values.set(request.url, body);
    response.end(values.get(request.url) ?? "null");
  }).listen(process.env.PORT, process.env.HOST);\`;
`;

function ofApplication(
  found: Extract<DetectedProject, { readonly kind: "application" }>,
  registry: Registry,
): Configuration {
  const { compose, hasBuild, hasPostgres, hasRedis } = found;
  const system = unusedName(found.name, registry);
  const servers = [...(hasPostgres ? ["postgresql"] : []), ...(hasRedis ? ["redis"] : [])];
  const options = [
    ...(hasBuild ? ["// Faultline does not build your project. Run `npm run build` first."] : []),
    "// restartOnExit acts as your supervisor. Remove it to make every crash a failure.",
    "roles: {",
    ...roleLines(found).map((line) => `  ${line}`),
    "},",
    "workloads: [workload],",
  ];
  const definitions = {
    system: [system, options],
    ...(compose && { containers: [`${system}-compose`, composeOptions(compose)] as const }),
  } as const;
  return {
    system,
    text: `import { defineConfig, defineSystem, defineWorkload, httpClient, type ServerNode } from "faultline";
${servers.length > 0 ? `import { ${servers.join(", ")} } from "faultline/servers";\n` : ""}
${marked(APPLICATION_CLIENT)}
${envFunction(found)}
${definitionsOf(definitions)}`,
  };
}

const APPLICATION_CLIENT = `const Client = httpClient({
  // Replace this with a request that changes something. Each call gets a new id.
  submit: (id) => ({ method: "POST", path: "/orders", json: { id } }),
  responds: () => ({ path: "/", outcome: ({ status }) => (status < 500 ? "ok" : "fail") }),
});

// This workload checks only that the application serves requests again after the faults. To find lost or repeated
// work and races, use tasks(...) or reservations(...) instead. See docs/applications.md.
const workload = defineWorkload({
  name: "recovery",
  requests: { submit: (_random, count) => count + 1 },
  finalCheck: { request: "responds", check: () => true },
});
`;

function unusedName(wanted: string, registry: Registry): string {
  const name =
    wanted
      .toLowerCase()
      .match(/[a-z\d]+/g)
      ?.join("-") ?? "app";
  return registry.some((it) => it.name === name) ? `my-${name}` : name;
}

function ofProject(found: ComposeProject, registry: Registry): Configuration {
  const system = unusedName(found.project, registry);
  const isHttp = found.roles.some(({ client }) => client === "http");
  return {
    system,
    text: `${isHttp ? "" : TCP_IMPORTS}import { defineConfig, defineSystem, defineWorkload, type ServerEndpoint } from "faultline";

${marked(placeholder(isHttp ? HTTP_PING : TCP_PING))}
${definitionsOf({ system: [system, composeOptions(found)] })}`,
  };
}

function ofAntithesis(
  { project, roles, up }: AntithesisProject,
  registry: Registry,
): Configuration {
  const system = unusedName(project.replaceAll("_", "-"), registry);
  const options = [
    `// Start the project first with: ${up}`,
    `existing: { project: ${text(project)} },`,
    "// Faultline partitions, kills and pauses these services. Templates run in every container that has them.",
    "roles: {",
    ...roles.map((role) => `  ${lineOf(role)}`),
    "},",
    "workloads: [testTemplate()],",
  ];
  const imports = 'import { defineConfig, defineSystem, testTemplate } from "faultline";';
  return { system, text: `${imports}\n\n${definitionsOf({ system: [system, options] })}` };
}

function composeOptions({ file, jobs, project, roles }: ComposeProject): readonly string[] {
  return [
    `// The services of ${file}. Start them first with: docker compose up -d`,
    "// Faultline partitions, kills and pauses the containers. It never removes them, and restores them afterward.",
    `existing: { project: ${text(project)} },`,
    "// Requests go to the roles that have a client. Ports are those inside the containers.",
    ...(jobs.length > 0
      ? [`// These services run once and exit, so they are not roles: ${jobs.join(", ")}.`]
      : []),
    "roles: {",
    ...roles.map((role) => `  ${lineOf(role)}`),
    "},",
    "workloads: [workload],",
  ];
}

function lineOf({ client, count, dependsOn, name, port, service }: ComposeRole): string {
  const fields = [
    name !== service && `service: ${text(service)}`,
    count > 1 && `count: ${count}`,
    port !== null && `port: ${port}`,
    dependsOn.length > 0 && `dependsOn: [${dependsOn.map(text).join(", ")}]`,
    client !== null && "client: Client",
  ].filter(Boolean);
  const key = /^\w+$/.test(name) ? name : text(name);
  return `${key}: ${fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`},`;
}

function ofProgram(options: readonly string[], before = ""): Configuration {
  const system = "my-service";
  return {
    system,
    text: `import { defineConfig, defineSystem, type ServerEndpoint } from "faultline";
${before}
${marked(STORE_CLIENT)}
${definitionsOf({ system: [system, [...options, "client: Client,"]] })}`,
  };
}

function marked(code: string): string {
  const rule = (title: string): string => `// ===== ${title} `.padEnd(100, "=");
  return `${rule(MARK)}\n${code}${rule("end of your requests")}\n`;
}

/** @param systems the name and the options of each system, by the name of its variable. */
function definitionsOf(
  systems: Readonly<Record<string, readonly [string, readonly string[]]>>,
): string {
  const definitions = Object.entries(systems).map(
    ([variable, [name, options]]) => `const ${variable} = defineSystem({
  name: ${text(name)},
${options.map((line) => `  ${line}\n`).join("")}});

`,
  );
  return `${definitions.join("")}export default defineConfig({ systems: [${Object.keys(systems).join(", ")}] });\n`;
}

const TCP_IMPORTS = 'import { once } from "node:events";\nimport { connect } from "node:net";\n';

const TCP_PING = `const socket = connect(this.node.port, this.node.host);
    await once(socket, "connect");
    socket.destroy();
    return true;`;

const HTTP_PING = `const response = await fetch(this.node.url);
    await response.arrayBuffer();
    if (response.status >= 500) throw new Error(\`status \${response.status}\`);
    return response.status;`;

function placeholder(ping: string): string {
  return `// This placeholder shows only whether the services respond again after the faults. To find real bugs,
// replace \`ping\` with requests that change something, and check the outcome in \`finalCheck\`.
class Client {
  constructor(private readonly node: ServerEndpoint) {}

  // One method for each request. Returning means that it took effect. Throwing means that its outcome is unknown.
  async ping() {
    ${ping}
  }

  // Reads the state after the faults are healed. It is retried while it throws.
  async finalState() {
    return this.ping();
  }
}

const workload = defineWorkload({
  name: "placeholder",
  // For each method, a function that generates its argument, such as: order: (random, count) => \`order-\${count}\`
  requests: { ping: () => null },
  // Return a message for each problem in the state.
  finalCheck: { request: "finalState", check: (_state, _history) => [] },
});
`;
}

const STORE_CLIENT = `// Adapt this client to your service's API. To see which methods each workload needs, run:
// npx faultline list workloads
class Client {
  constructor(private readonly node: ServerEndpoint) {}

  async read(key: string) {
    const response = await fetch(\`\${this.node.url}/\${key}\`);
    if (response.status === 404) return null;
    if (!response.ok) throw new Error(\`status \${response.status}\`);
    return JSON.parse(await response.text());
  }

  // Returning means that the write took effect. Throwing means that its outcome is unknown.
  async write(key: string, value: unknown) {
    const response = await fetch(\`\${this.node.url}/\${key}\`, { method: "PUT", body: JSON.stringify(value) });
    if (!response.ok) throw new Error(\`status \${response.status}\`);
  }
}
`;

function text(value: string): string {
  return JSON.stringify(value);
}
