import type { Server } from "../cluster/server/server.ts";
import { callingFile } from "./calling-file.ts";
import type { SettingNames } from "./checked-names.ts";
import type {
  DeclaredSettings,
  RoleDefinition,
  SettingValue,
  SystemDefinition,
} from "./definition.ts";
import { definitionSchema } from "./definition-schema.ts";
import { asRole, withOptions } from "./derived-definitions.ts";
import type { System } from "./system.ts";
import { parseDefinition } from "./system-fields.ts";
import { systemOf } from "./system-of.ts";

/** A system that works in `defineConfig`, `run`, `hunt` and `withCluster`. */
export interface DefinedSystem<Roles extends string = string, Key extends string = string>
  extends System {
  /** Never set. It lets the compiler check the names in the options of a run. */
  readonly names?: { readonly role: Roles; readonly setting: Key };
  readonly nodes: Server;
  /** The options that the system was defined with. */
  readonly definition: SystemDefinition;
  /**
   * A copy of the system with these options replaced. A `settings` object changes defaults and adds settings, and an
   * `env`, `files` or `administration` object adds to the system's own.
   */
  with(options: Partial<SystemDefinition>): DefinedSystem;
  /**
   * The system as a role of another system. The role has no client, unless you pass one.
   * @param options values for the system's settings, and options of the role such as `count` and `dependsOn`.
   */
  role<Name extends string = never>(
    options?: RoleDefinition<Name> | Readonly<Record<string, SettingValue | readonly Name[]>>,
  ): Omit<RoleDefinition<NoInfer<Name>>, "client">;
}

/**
 * Defines a system to test: its roles, how to start their nodes, and how clients talk to them.
 * @throws UsageError listing the invalid options.
 */
export function defineSystem<
  Methods extends object,
  Name extends string = string,
  Declared extends DeclaredSettings = DeclaredSettings,
  const Workloads extends string = string,
>(
  given: SystemDefinition<Methods, Name, Declared, Workloads>,
): DefinedSystem<Name, SettingNames<Declared>> {
  const system = systemOf(parseDefinition(definitionSchema, given));
  // The role names only serve to check the caller's functions.
  const definition = given as unknown as SystemDefinition;
  return {
    ...system,
    definedIn: callingFile(),
    definition,
    with: (options) => defineSystem(withOptions(definition, options)),
    role: <Other extends string>(options = {}) =>
      asRole(system, definition, options) as unknown as RoleDefinition<Other>,
  };
}
