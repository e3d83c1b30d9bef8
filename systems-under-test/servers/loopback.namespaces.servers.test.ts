import { traitsOf } from "../../harness/system/node-traits.ts";
import { SERVICES, SYSTEMS } from "../registry.ts";
import { describeLoopback } from "./loopback.contract.ts";

describeLoopback([...SYSTEMS.filter((system) => traitsOf(system).server?.packages), ...SERVICES]);
