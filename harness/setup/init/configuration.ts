import { assertNever } from "../../core/assert.ts";
import type { Registry } from "../../system/registry.ts";
import type { ComposeRole } from "./compose-roles.ts";
import type { DetectedProject } from "./detect-project.ts";

/** The heading of the one part of the file that the user has to write. */
export const MARK = "YOUR REQUESTS";

/** The text of a `faultline.config.ts`, and the name of its system. */
export interface Configuration {
  readonly system: string;
  readonly text: string;
}

/** Generates a runnable configuration. Its comments point out the values that are guesses. */
export function configurationFor(
  found: Exclude<DetectedProject, { readonly kind: "maelstrom" }>,
  registry: Registry,
): Configuration {
  switch (found.kind) {
    case "project":
      return ofProject(found, registry);
    case "program":
      return ofProgram([
        `// From ${found.from}. Each node is a separate process that gets its port in the PORT variable.`,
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
  "env: ({ name, port, nodes }) => ({",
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
  }).listen(process.env.PORT);\`;
`;

function ofProject(
  found: Extract<DetectedProject, { readonly kind: "project" }>,
  registry: Registry,
): Configuration {
  const { file, jobs, project, roles } = found;
  const name = project.replaceAll("_", "-");
  const system = registry.some((it) => it.name === name) ? `my-${name}` : name;
  const isHttp = roles.some(({ client }) => client === "http");
  const options = [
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
  return {
    system,
    text: `${isHttp ? "" : TCP_IMPORTS}import { defineConfig, defineSystem, defineWorkload, type ServerEndpoint } from "faultline";

${marked(placeholder(isHttp ? HTTP_PING : TCP_PING))}
${definition(system, options)}`,
  };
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
${definition(system, [...options, "client: Client,"])}`,
  };
}

function marked(code: string): string {
  const rule = (title: string): string => `// ===== ${title} `.padEnd(100, "=");
  return `${rule(MARK)}\n${code}${rule("end of your requests")}\n`;
}

function definition(system: string, options: readonly string[]): string {
  return `const system = defineSystem({
  name: ${text(system)},
${options.map((line) => `  ${line}\n`).join("")}});

export default defineConfig({ systems: [system] });
`;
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
