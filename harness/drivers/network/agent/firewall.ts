import { run } from "./command.ts";
import {
  CHAIN,
  compareRules,
  countDropped,
  DROP_CHAIN,
  dropChainRules,
  type Family,
  type RuleComparison,
  restoreText,
} from "./rules.ts";

/** Faultline's chains in the packet filter of one address family. Calls must not overlap. */
export class Firewall {
  readonly #program: "iptables" | "ip6tables";
  readonly #hooked: Promise<void>;
  #dropsPackets = false;
  #countedPackets = 0;

  constructor(family: Family) {
    this.#program = family === "ipv4" ? "iptables" : "ip6tables";
    this.#hooked = this.#hook(family);
    // The error is reported by `replace`.
    this.#hooked.catch(() => {});
  }

  /** Replaces all rules in one step. Resolves to the number of the system's packets that the old rules dropped. */
  async replace(rules: readonly string[]): Promise<number> {
    await this.#hooked;
    await run(`${this.#program}-restore`, ["--noflush"], restoreText(rules));
    const hadDrops = this.#dropsPackets;
    this.#dropsPackets = rules.some((rule) => rule.endsWith(DROP_CHAIN));
    if (!hadDrops) return 0;
    const before = this.#countedPackets;
    this.#countedPackets = countDropped(await run(this.#program, ["-v", "-S", DROP_CHAIN]));
    return this.#countedPackets - before;
  }

  async readBack(rules: readonly string[]): Promise<RuleComparison> {
    return compareRules(rules, await run(this.#program, ["-S", CHAIN]));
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
