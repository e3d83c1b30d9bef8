import { posix } from "node:path";
import { unescape as decodeUrl } from "node:querystring";
import type { CodeListener } from "../loaded-code.ts";
import { coverageOf } from "../loaded-code.ts";
import { KIND, type NoSites } from "../table.ts";
import { tableOfArchive } from "./archive-table.ts";
import { type Archive, archiveAt, newestFileAt } from "./archives.ts";
import { agentFiles, INSTALL_HINT, OLDEST_JAVA } from "./installation.ts";
import { SiteStates, type Slots } from "./site-states.ts";

/** Such as `file:/app.jar`, or Spring Boot's `jar:file:/app.jar!/lib/a.jar!/` and `jar:nested:/app.jar/!lib/a.jar!/`. */
const FILE_URL = /^(?:jar:)?(?:file|nested):(.+?)(?:(?:!\/|\/!)(?:(.+\.jar)(?:!\/)?|.*))?$/;
const JDK_URL = /^jrt:\/(java|jdk)\./;
const PLAIN_JARS = "Run the program from jars or folders of classes.";

interface Source {
  readonly archive: Archive;
  readonly slots: Slots;
}

interface Jvm {
  readonly mainClass: string;
  /** By URL. */
  readonly sources: Map<string, Source | null>;
}

/** Handles the requests of agent/agent.c, for all JVMs of one node. */
export class JvmAgent {
  readonly #listener: CodeListener;
  readonly #root: string;
  readonly #states: SiteStates;
  /** By process id. */
  readonly #jvms = new Map<number, Jvm>();

  /** @param root where this process finds the node's root folder. */
  constructor(listener: CodeListener, root: string) {
    this.#listener = listener;
    this.#root = root;
    this.#states = new SiteStates(root);
  }

  /** A request has one word on each line. Its response is a number, or a class after its size. */
  answer(
    request: Buffer,
    from: { readonly process: number; readonly isBackground: boolean },
  ): Buffer {
    const [kind, first = "", second = "", third = ""] = request.toString().split("\n");
    if (kind === "site") return responseOf(this.#stallUsAt(Number(first), from.isBackground));
    if (kind === "class") return this.#onClass(from.process, first, second);
    if (kind === "start" && Number(first) >= OLDEST_JAVA)
      return this.#onStart(from.process, second, third);
    this.#listener.onNoSites({
      why: "unreadable",
      message: `A JVM has no code sites, because the agent does not support its Java ${first}.`,
      hint: `Use a build of OpenJDK ${OLDEST_JAVA} or later.`,
    });
    return responseOf(0);
  }

  /** Reports the coverage of all JVMs that have run. */
  close(): void {
    this.#states.close();
  }

  #stallUsAt(slot: number, isBackground: boolean): number {
    const slots = this.#states.around(slot);
    if (slots === undefined) return 0;
    const site = slot - slots.first;
    const decision = this.#listener.onArmedSite(slots.table, site, {
      unit: "thread",
      isBackground,
    });
    if (decision === "again") this.#states.arm(slots, [site]);
    return typeof decision === "number" ? decision : 0;
  }

  /** @param main a class, `module/class` or a module. With a working folder, it is a jar. */
  #onStart(process: number, main: string, folder: string): Buffer {
    const jar = folder === "" ? null : archiveAt(this.#root + posix.resolve(folder, main));
    this.#jvms.set(process, {
      mainClass: jar?.mainClass ?? posix.basename(main),
      sources: new Map(),
    });
    const { sitesClass } = agentFiles();
    return responseOf(sitesClass.length, sitesClass);
  }

  #onClass(process: number, hash: string, url: string): Buffer {
    const jvm = this.#jvms.get(process);
    if (jvm && !jvm.sources.has(url)) jvm.sources.set(url, this.#load(url, jvm.mainClass));
    const source = jvm?.sources.get(url);
    // A class stays as it is if the program has generated it, or if an earlier agent has changed it.
    const found = source?.archive.classes.get(hash);
    if (!source || !found) return responseOf(0);
    const response = responseOf(found.code.length, found.code);
    response.writeUInt32BE(source.slots.first + found.firstSite, 4 + found.constantOffset);
    return response;
  }

  #load(url: string, mainClass: string): Source | null {
    if (JDK_URL.test(url)) return null;
    const [, path, nested] = FILE_URL.exec(decodeUrl(url)) ?? [];
    const name = posix.basename(nested ?? path ?? url);
    const archive =
      path === undefined ? null : archiveAt(this.#root + posix.resolve("/", path), nested);
    if (archive === null) return this.#report(name, "it is neither a jar nor a folder", PLAIN_JARS);
    if (archive.problem)
      this.#report(
        name,
        archive.problem,
        `${PLAIN_JARS} For a new version of Java, upgrade Faultline.`,
      );
    if (archive.classes.size === 0) return null;
    const table = tableOfArchive(archive, name, mainClass);
    const known = this.#states.find(table);
    if (known) return { archive, slots: known };
    const slots = this.#states.add(table);
    if (slots === null)
      return this.#report(
        name,
        "the node has no room for them in /run",
        "Load fewer jars, or write less to /run.",
      );
    // Tells the hunt when the archive was built.
    coverageOf(table, newestFileAt(this.#root + posix.resolve("/", path ?? "")));
    const has = (kind: number): boolean => table.kinds.some((it) => it & kind);
    if (!has(KIND.line) && has(KIND.own))
      this.#listener.onNoSites({
        why: "no lines",
        message: `The classes of ${name} have no line numbers, so they have no coverage.`,
        hint: "Compile them without -g:none.",
      });
    this.#listener.onLoaded({ table, arm: (sites) => this.#states.arm(slots, sites) });
    return { archive, slots };
  }

  #report(name: string, reason: string, hint: string): null {
    const message = `Classes of ${name} have no code sites, because ${reason}.`;
    this.#listener.onNoSites({ why: "unreadable", message, hint });
    return null;
  }
}

/** The notice for a JVM that starts without the agent. @param isExpected whether its node's command shows a JVM. */
export function withoutAgent(isExpected: boolean): NoSites {
  const [reason, hint] = isExpected
    ? ["the JVM agent is not installed", INSTALL_HINT]
    : ["its node's command does not mention Java", "Set JAVA_HOME in the definition's `env`."];
  return { why: "unreadable", message: `A JVM has no code sites, because ${reason}.`, hint };
}

function responseOf(number: number, code: Buffer = Buffer.alloc(0)): Buffer {
  const response = Buffer.concat([Buffer.alloc(4), code]);
  response.writeUInt32LE(number);
  return response;
}
