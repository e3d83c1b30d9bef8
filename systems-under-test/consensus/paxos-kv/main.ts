import { host } from "../../../harness/node/host.ts";
import { paxosKv } from "./system.ts";

host(paxosKv.nodes.create);
