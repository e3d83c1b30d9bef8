import { mapOptions } from "../../options/option.ts";
import type { Given } from "../../options/parse-options.ts";
import { RUN_FLAGS } from "../../options/run-options.ts";
import type { System } from "../../system/system.ts";

const MAELSTROM_TXN_KEY_COUNT = 10;
const TXN_WORKLOAD = /^(txn-)?(list-append|rw-register)$/;

export const RUN_DEFAULTS: Given = mapOptions(RUN_FLAGS, (it) => it.default);

/** The default options for this system. A `--bin` program gets Maelstrom's, which its users expect. */
export function defaultsOf({ bin, workload }: Given, system?: Pick<System, "runDefaults">): Given {
  if (bin !== undefined)
    return {
      ...mapOptions(RUN_FLAGS, (it) => it.withBin ?? it.default),
      ...(TXN_WORKLOAD.test(String(workload)) && { keyCount: MAELSTROM_TXN_KEY_COUNT }),
    };
  const { nemesisInterval, ...own } = system?.runDefaults ?? {};
  return { ...RUN_DEFAULTS, ...(nemesisInterval && { faultInterval: nemesisInterval }), ...own };
}
