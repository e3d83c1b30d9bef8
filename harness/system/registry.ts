import type { System } from "./system.ts";

/** The systems that can be run by name. `cli/` and `api/` pass them down, and nothing below them imports one. */
export type Registry = readonly System[];

/** By identity, because a changed copy of a built-in system is the user's own: no other process can load it by name. */
const builtIn = new Set<System | System["nodes"] | string>();

/** Declares the systems that ship with Faultline. */
export function registryOf(systems: readonly System[]): Registry {
  for (const system of systems) builtIn.add(system).add(system.nodes).add(system.name);
  return systems;
}

/** Whether a system, a definition of nodes or a name is that of a built-in system. */
export function isBuiltIn(definition: System | System["nodes"] | string): boolean {
  return builtIn.has(definition);
}

/** Whether the system is defined only in this process: it is neither built in nor in a configuration file. */
export function isOnlyHere(system: System): boolean {
  return system.config === undefined && !isBuiltIn(system);
}
