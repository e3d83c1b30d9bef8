import type { Stall } from "../../core/history/stalls.ts";
import type { StallPolicy } from "../../core/plans/code-sites.ts";
import { logUniform, type Random, random } from "../../core/random.ts";
import type { Machine } from "../engine/incarnation.ts";
import type { Arrival, Decision, LoadedCode } from "./loaded-code.ts";
import { type CodeTable, focusOn, KIND, placeOf } from "./table.ts";

/** A site that has run since the workload started. */
interface Candidate {
  readonly table: CodeTable;
  readonly site: number;
  /** The number of its latest arming. */
  armedAs: number;
  skips: number;
}

export interface StallsOptions {
  readonly policy: StallPolicy;
  readonly focus: string | undefined;
  readonly machine: Pick<Machine, "node" | "nowUs" | "observer" | "seed">;
  /** The stalls of all nodes. */
  readonly log: Stall[];
}

/**
 * Decides where the threads of one node stall. At first all sites are armed, to learn which of them run. Those then take
 * turns, so hot and rare sites are armed equally often, and hot code runs at full speed in between.
 */
export class Stalls {
  readonly #options: StallsOptions;
  readonly #random: Random;
  readonly #loaded = new Map<string, LoadedCode>();
  readonly #unarmed = new Set<LoadedCode>();
  /** By digest and site. */
  readonly #candidates = new Map<string, Candidate>();
  /** Those that have not had their turn in this round. */
  #waiting: Candidate[] = [];
  #armings = 0;
  #nextArmingUs = 0;
  #startedUs: number | undefined;
  #untilUs = 0;
  /** When the latest stall ends, and when the budget has paid for all stalls so far. */
  #stalledUntilUs = 0;
  #paidAtUs = 0;

  constructor(options: StallsOptions) {
    this.#options = options;
    this.#random = random(options.machine.seed, "code sites");
  }

  onLoaded(code: LoadedCode): void {
    this.#loaded.set(code.table.digest, code);
    this.#unarmed.add(code);
  }

  /** Call this before each turn. @param untilUs until when stalls are allowed. */
  onTurn(untilUs: number): void {
    const { machine, policy } = this.#options;
    const nowUs = machine.nowUs();
    this.#untilUs = untilUs;
    if (nowUs < untilUs) this.#startedUs ??= nowUs;
    if (!this.#isAllowed(nowUs)) return;
    for (const code of this.#unarmed) code.arm(this.#newSitesOf(code.table));
    this.#unarmed.clear();
    // After an idle time, one round is as good as many.
    const roundUs = this.#candidates.size * policy.gapUs;
    this.#nextArmingUs = Math.max(this.#nextArmingUs, nowUs - roundUs);
    for (; this.#nextArmingUs < nowUs; this.#nextArmingUs += policy.gapUs) this.#armNext();
  }

  onArmedSite(table: CodeTable, site: number, { isBackground, unit }: Arrival): Decision {
    const { log, machine, policy } = this.#options;
    const nowUs = machine.nowUs();
    const turn = this.#turnOf(table, site);
    if (!this.#isAllowed(nowUs) || (policy.isBackgroundOnly && !isBackground)) return "pass";
    if (turn !== "stall") return turn;
    const us = this.#affordableUs(nowUs);
    if (us === 0) return "pass";
    const stall = {
      digest: table.digest,
      index: site,
      ...placeOf(table, site),
      node: machine.node,
      unit,
      isBackground,
      atNs: nowUs * 1_000,
      lengthNs: us * 1_000,
    };
    log.push(stall);
    machine.observer.onStall?.(stall);
    return us;
  }

  #isAllowed(nowUs: number): boolean {
    const { log, policy } = this.#options;
    const { window } = policy;
    if (this.#startedUs === undefined || nowUs >= this.#untilUs) return false;
    if (!window) return true;
    return nowUs >= this.#startedUs + window.fromMs * 1_000 && log.length < window.count;
  }

  #turnOf(table: CodeTable, site: number): "again" | "pass" | "stall" {
    const { armedPercent, firstRunOdds } = this.#options.policy;
    const key = `${table.digest} ${site}`;
    const known = this.#candidates.get(key);
    if (known === undefined) {
      const candidate = { table, site, armedAs: Number.NEGATIVE_INFINITY, skips: 0 };
      this.#candidates.set(key, candidate);
      this.#waiting.push(candidate);
      return this.#random.below(firstRunOdds) === 0 ? "stall" : "pass";
    }
    if (100 * (this.#armings - known.armedAs) > armedPercent * this.#candidates.size) return "pass";
    return known.skips-- > 0 ? "again" : "stall";
  }

  /** Only the time counts in which no other thread is stalled anyway. A node can overdraw its budget by one long stall. */
  #affordableUs(nowUs: number): number {
    const { budgetPercent, longestUs, shortestUs } = this.#options.policy;
    if (this.#paidAtUs > nowUs + (100 * longestUs) / budgetPercent) return 0;
    const us = Math.min(logUniform(this.#random, shortestUs, longestUs), this.#untilUs - nowUs);
    const addedUs = Math.max(0, nowUs + us - Math.max(nowUs, this.#stalledUntilUs));
    this.#stalledUntilUs = Math.max(this.#stalledUntilUs, nowUs + us);
    this.#paidAtUs = Math.max(this.#paidAtUs, nowUs) + (100 * addedUs) / budgetPercent;
    return us;
  }

  #armNext(): void {
    const { maxSkips, skipOdds } = this.#options.policy;
    if (this.#waiting.length === 0) this.#waiting = [...this.#candidates.values()];
    for (const it of this.#waiting.splice(this.#random.below(this.#waiting.length), 1)) {
      it.armedAs = ++this.#armings;
      it.skips = this.#random.below(skipOdds) === 0 ? 1 + this.#random.below(maxSkips) : 0;
      this.#loaded.get(it.table.digest)?.arm([it.site]);
    }
  }

  #newSitesOf(table: CodeTable): readonly number[] {
    const sites = this.#sitesOf(table);
    if (this.#candidates.size === 0) return sites;
    return sites.filter((it) => !this.#candidates.has(`${table.digest} ${it}`));
  }

  #sitesOf(table: CodeTable): readonly number[] {
    const { focus, policy } = this.#options;
    const { at, isOwnCodeOnly, only } = policy;
    if (only?.some((it) => this.#loaded.has(it.digest)))
      return only.flatMap(({ digest, index }) =>
        digest === table.digest && (table.kinds[index] ?? 0) & KIND.stallable ? index : [],
      );
    const hasOwn = (it: LoadedCode): boolean => it.table.kinds.some((kinds) => kinds & KIND.own);
    const needsOwn = isOwnCodeOnly && [...this.#loaded.values()].some(hasOwn);
    const wanted = KIND.stallable | KIND[at] | (needsOwn ? KIND.own : 0);
    const isInFocus = focusOn(table, focus);
    const isKept = (site: number): boolean =>
      only?.some((it) => outerOf(it.function) === outerOf(placeOf(table, site).function)) ?? true;
    const sites: number[] = [];
    table.kinds.forEach((kinds, site) => {
      if ((kinds & wanted) === wanted && isInFocus(site) && isKept(site)) sites.push(site);
    });
    return sites;
  }
}

/** Compilers number closures, so an edit can rename them. */
function outerOf(name: string): string {
  return name.replace(/(\.(func|deferwrap|gowrap)\d|::\{|\$\d).*/, "");
}
