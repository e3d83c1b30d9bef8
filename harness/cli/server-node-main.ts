import { type Definition, InProcessDefinition } from "../cluster/server/definition.ts";
import { RemoteDefinition } from "../drivers/local/server/definition-socket.ts";
import { wrapServerNode } from "../drivers/local/server/server-node.ts";
import { SERVER_VARIABLE, serverNodeSpecSchema } from "../drivers/local/server/server-node-spec.ts";

// The process that the local driver starts for each node of a third-party server.
const spec = serverNodeSpecSchema.parse(JSON.parse(process.env[SERVER_VARIABLE] ?? "null"));
const dataFolder = process.cwd();
// A configuration and its client run here, and their relative paths must mean the same as on other drivers.
if (spec.config !== null) process.chdir(spec.workingDirectory);
wrapServerNode({ spec, dataFolder, definition: await findDefinition() });

async function findDefinition(): Promise<Definition> {
  const { config, socket, system: name } = spec;
  if (socket !== null) return new RemoteDefinition(socket);
  // These take most of the time of a start, so they are loaded only here.
  const { SYSTEMS } = await import("../../systems-under-test/registry.ts");
  const { loadConfig } = await import("../system/load-config.ts");
  const builtIn = SYSTEMS.find((system) => system.name === name)?.nodes;
  const nodes = config === null ? builtIn : (await loadConfig(config)).systems[name]?.nodes;
  if (nodes?.kind === "server") return new InProcessDefinition(nodes, null);
  process.stderr.write(`there is no server ${name}\n`);
  process.exit(1);
}
