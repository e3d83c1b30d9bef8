import { describe } from "vitest";
import { testContract } from "./built-in.contract.ts";
import { SIMULATED } from "./registry.ts";

for (const system of SIMULATED) describe(system.name, () => testContract(system));
