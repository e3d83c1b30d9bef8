import { traitsOf } from "../../harness/system/node-traits.ts";
import { SERVICES, SYSTEMS } from "../registry.ts";
import { describeLoopback } from "./loopback.contract.ts";

const PACKAGED = SYSTEMS.filter((system) => traitsOf(system).server?.packages);
/** Three of these nodes can miss their start timeout on a busy machine, and one has the same sockets. */
const NODE_COUNTS = { rabbitmq: 1 };

describeLoopback(
  [...PACKAGED, ...SERVICES].map(({ name }) => ({ system: name, nodeCount: NODE_COUNTS[name] })),
);
