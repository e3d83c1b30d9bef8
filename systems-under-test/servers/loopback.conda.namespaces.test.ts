import { describeLoopback } from "./loopback.contract.ts";

describeLoopback([{ system: "valkey-cluster" }]);
