import { host } from "../../../harness/node/host.ts";
import { pbftKv } from "./system.ts";

host(pbftKv.nodes.create, pbftKv.nodes.createByzantine);
