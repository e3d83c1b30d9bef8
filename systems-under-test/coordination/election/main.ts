import { host } from "../../../harness/node/host.ts";
import { election } from "./system.ts";

host(election.nodes.create);
