import { isProgramHere } from "./program-in-path.ts";
import { addressOf, type Role } from "./server.ts";

/** Returns the server's program if it is missing. Null if it is installed, or the server lists no packages. */
export function missingProgram(server: Role): string | null {
  if (server.command === undefined || server.packages === undefined) return null;
  const program = server.program ?? firstOf(server);
  return isProgramHere(program) ? null : program;
}

function firstOf({ command, ports }: Role): string {
  const node = addressOf("n1", "127.0.0.1", ports);
  const placed = { ...node, nodes: [node], roles: {}, dataFolder: "/data" };
  const all = command?.({ ...placed, settings: {}, bugs: [] });
  return all?.[0] ?? "";
}
