import { run } from "./command.ts";
import {
  CHAIN,
  compareRules,
  countDropped,
  DROP_CHAIN,
  DROP_COUNTER,
  dropChainRules,
  type Family,
  type RuleComparison,
  restoreText,
} from "./rules.ts";
import { standby } from "./standby.ts";

/** Only the last rule has the counter. To list the others, iptables would load extensions, which waits for the kernel. */
const LIST = `*filter\n-S ${CHAIN}\n-v -S ${DROP_CHAIN} ${dropChainRules("ipv4").length}\nCOMMIT\n`;

/** Faultline's chains in the packet filter of one address family. Calls must not overlap. */
export class Firewall {
  readonly #program: "iptables" | "ip6tables";
  readonly #hooked: Promise<void>;
  /** An iptables program takes far longer to start and to exit than to change the rules. */
  readonly #restore: ReturnType<typeof standby>;
  #countedPackets = 0;

  constructor(family: Family) {
    this.#program = family === "ipv4" ? "iptables" : "ip6tables";
    // Without stdbuf, the listing is printed only at the exit.
    this.#restore = standby("stdbuf", ["-oL", `${this.#program}-restore`, "--noflush", "--wait"]);
    this.#hooked = this.#hook(family);
    // The error is reported by `replace`.
    this.#hooked.catch(() => {});
  }

  /** Replaces all rules in one step, and reads them back. `dropped` counts the system's packets since the last call. */
  async replace(rules: readonly string[]): Promise<RuleComparison & { readonly dropped: number }> {
    await this.#hooked;
    const text = restoreText(rules);
    const listing = (await this.#restore(text + LIST, DROP_COUNTER)) ?? (await this.#inSteps(text));
    const before = this.#countedPackets;
    this.#countedPackets = countDropped(listing);
    return { ...compareRules(rules, listing), dropped: this.#countedPackets - before };
  }

  /** Reports why the rules were refused, and also works with an iptables-restore that cannot list rules. */
  async #inSteps(text: string): Promise<string> {
    await run(`${this.#program}-restore`, ["--noflush"], text);
    const rules = await run(this.#program, ["-S", CHAIN]);
    return rules + (await run(this.#program, ["-v", "-S", DROP_CHAIN]));
  }

  /** Creates the chains and routes all incoming and outgoing packets through them. Idempotent. */
  async #hook(family: Family): Promise<void> {
    const program = this.#program;
    const chains = restoreText(dropChainRules(family), DROP_CHAIN) + restoreText([]);
    await run(`${program}-restore`, ["--noflush"], chains);
    for (const hook of ["INPUT", "OUTPUT"])
      await run(program, ["-C", hook, "-j", CHAIN]).catch(() =>
        run(program, ["-I", hook, "-j", CHAIN]),
      );
    // The chain and its counters may be left from an earlier agent in this namespace.
    await run(program, ["-Z", DROP_CHAIN]);
  }
}
