import type { Seed } from "../../../core/random.ts";
import type { ServiceName } from "../../../node/message.ts";
import { lastWriteWinsKeyValue } from "./last-write-wins.ts";
import { linearizableKeyValue, timestampOracle } from "./linearizable.ts";
import { sequentialKeyValue } from "./sequential.ts";
import type { Service } from "./service.ts";

/** Creates all of Maelstrom's services. `seed` determines their nondeterministic choices. */
export function createServices(seed: Seed): Readonly<Record<ServiceName, Service>> {
  return {
    "lin-kv": linearizableKeyValue(),
    "seq-kv": sequentialKeyValue(seed),
    "lww-kv": lastWriteWinsKeyValue(seed),
    "lin-tso": timestampOracle(),
  };
}
