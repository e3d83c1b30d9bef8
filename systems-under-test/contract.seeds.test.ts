import { describe } from "vitest";
import { isInFastTests, testContract, testOtherConfigurations } from "./built-in.contract.ts";
import { SIMULATED } from "./registry.ts";

describe.each(SIMULATED.filter((system) => !isInFastTests(system)))("$name", testContract);

for (const system of SIMULATED) testOtherConfigurations(system);
