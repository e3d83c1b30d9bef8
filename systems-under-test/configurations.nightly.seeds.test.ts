import { testOtherConfigurations } from "./built-in.contract.ts";
import { SIMULATED } from "./registry.ts";

for (const system of SIMULATED) testOtherConfigurations(system);
