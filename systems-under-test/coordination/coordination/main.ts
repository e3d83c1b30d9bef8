import { host } from "../../../harness/node/host.ts";
import { coordination } from "./system.ts";

host(coordination.nodes.create);
