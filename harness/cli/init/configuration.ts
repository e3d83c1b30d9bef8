import { assertNever } from "../../core/assert.ts";
import type { DetectedProject } from "./detect-project.ts";

/** The text of a `faultline.config.ts`, and the name of its system. */
export interface Configuration {
  readonly system: string;
  readonly text: string;
}

/** Generates a runnable configuration. Its comments point out the values that are guesses. */
export function configurationFor(
  found: Exclude<DetectedProject, { readonly kind: "maelstrom" }>,
): Configuration {
  switch (found.kind) {
    case "project":
      return configuration(found.project, [
        `// The services of ${found.file}. Start them first with: docker compose up -d`,
        "// Faultline partitions, kills and pauses the containers. It never removes them, and restores them afterward.",
        ...(found.others.length > 0 ? [`// Not tested: ${found.others.join(", ")}.`] : []),
        `existing: { project: ${text(found.project)}, services: [${found.services.map(text).join(", ")}] },`,
        `port: ${found.port}, // in the container`,
      ]);
    case "program":
      return configuration("my-service", [
        `// From ${found.from}. Each node is a separate process that gets its port in the PORT variable.`,
        `command: () => [${found.command.map(text).join(", ")}],`,
        ...PORT_AND_ENV,
      ]);
    case "nothing":
      return configuration(
        "my-service",
        [
          "// Replace this example with your program. It has a bug: nodes do not replicate writes, so reads are stale.",
          'command: () => ["node", "--eval", STORE],',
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

function configuration(system: string, lines: readonly string[], before = ""): Configuration {
  const own = lines.map((line) => `      ${line}`).join("\n");
  return {
    system,
    text: `import { defineConfig } from "faultline";
${before}
export default defineConfig({
  systems: {
    ${text(system)}: {
${own}
      // Adapt this client to your service's API. To see which methods each workload needs, run:
      // npx faultline list workloads
      client: class {
        constructor(private readonly node: { url: string }) {}
        async read(key: string) {
          const response = await fetch(\`\${this.node.url}/\${key}\`);
          if (response.status === 404) return null;
          if (!response.ok) throw new Error(\`status \${response.status}\`);
          return JSON.parse(await response.text());
        }
        async write(key: string, value: unknown) {
          // Returning means that the write took effect. Throwing means that its outcome is unknown.
          const response = await fetch(\`\${this.node.url}/\${key}\`, { method: "PUT", body: JSON.stringify(value) });
          if (!response.ok) throw new Error(\`status \${response.status}\`);
        }
      },
    },
  },
});
`,
  };
}

function text(value: string): string {
  return JSON.stringify(value);
}
