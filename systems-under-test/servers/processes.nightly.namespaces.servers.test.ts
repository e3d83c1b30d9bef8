import { describeServers } from "./servers.contract.ts";

describeServers("local");
