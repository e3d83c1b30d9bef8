import { host } from "../../../harness/node/host.ts";
import { lockService } from "./system.ts";

host(lockService.nodes.create);
