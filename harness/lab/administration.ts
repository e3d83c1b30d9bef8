import type { System } from "../../systems-under-test/system.ts";
import { serverAdministration } from "../client/server-administration.ts";
import type { Administration } from "../core/administration.ts";

/** How to change this system's membership and transfer its leadership. Undefined if it supports neither. */
export function administrationOf({ administration, nodes }: System): Administration | undefined {
  return nodes.kind === "server" ? serverAdministration(nodes) : administration;
}
