import { serverAdministration } from "../cluster/server/server-administration.ts";
import type { Administration } from "../core/administration.ts";
import type { System } from "./system.ts";

/** How to change this system's membership and transfer its leadership. Undefined if it supports neither. */
export function administrationOf({ administration, nodes }: System): Administration | undefined {
  return nodes.kind === "server" ? serverAdministration(nodes) : administration;
}
