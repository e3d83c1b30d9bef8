import { describe } from "vitest";
import { isInFastTests, testContract } from "./built-in.contract.ts";
import { SIMULATED } from "./registry.ts";

describe.each(SIMULATED.filter((system) => !isInFastTests(system)))("$name", testContract);
