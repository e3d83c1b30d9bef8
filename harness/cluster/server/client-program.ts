import { z } from "zod";
import { UsageError } from "../../core/errors.ts";
import { unknownName } from "../../core/unknown-name.ts";
import type { Json } from "../../core/values/json.ts";
import type { ServerEndpoint } from "./endpoint.ts";
import type { HttpClient } from "./http-client.ts";
import type { Role } from "./server.ts";

/** The options of {@link clientProgram}. */
export interface ClientProgramOptions<Method extends string = string> {
  /** The program and its arguments, for one node. It starts on this machine, in the folder of the configuration file. */
  readonly command: readonly string[] | ((endpoint: ServerEndpoint) => readonly string[]);
  /** The client methods that the program implements. `ready` and `isLeader` also become the probes, unless the definition has its own. */
  readonly methods: readonly Method[];
}

/** One client's share of a running program. */
export interface ProgramSession {
  call(method: string, args: readonly Json[]): Promise<Json>;
  close(): void;
}

/** A run owns the processes, and gives its clients access to them. */
export interface ProgramEndpoint extends ServerEndpoint {
  readonly openProgram?: (command: ClientProgramOptions["command"]) => ProgramSession;
  readonly probeProgram?: (
    command: ClientProgramOptions["command"],
    probe: Probe,
  ) => Promise<boolean>;
}

const PROBES = ["ready", "isLeader"] as const;
export type Probe = (typeof PROBES)[number];
type Probes = Partial<Record<Probe, (endpoint: ProgramEndpoint) => Promise<boolean>>>;

export const wordsSchema = z.array(z.string()).refine(([first]) => Boolean(first));
const OPTIONS = ["command", "methods"];
const RESERVED = ["close", "constructor", "openWatchStream", "sessionToken"];

/**
 * Builds a client from a program in any language. Faultline starts one process for each node, and speaks JSON-RPC 2.0 with
 * it, one message a line on stdin and stdout.
 * @throws UsageError for invalid options.
 */
export function clientProgram<const Method extends string>(
  options: ClientProgramOptions<Method>,
): HttpClient<Method> {
  assertValid({ ...options });
  class Client {
    static readonly isProgram = true;
    static readonly probes = probesOf(options);
    readonly #session: ProgramSession;

    constructor({ openProgram }: ProgramEndpoint) {
      this.#session = (openProgram ?? outsideRun)(options.command);
    }

    close(): void {
      this.#session.close();
    }

    static {
      for (const name of options.methods)
        Reflect.set(Client.prototype, name, function (this: Client, ...args: Json[]) {
          // Most languages cannot ignore an extra argument, and few workloads set `createIfMissing`.
          return this.#session.call(name, name === "cas" && !args[3] ? args.slice(0, 3) : args);
        });
    }
  }
  return Client as unknown as HttpClient<Method>;
}

export function hasClientProgram({ client }: Role): boolean {
  return client !== undefined && "isProgram" in client;
}

/** The probes that a client program answers. Any other client has none. */
export function programProbesOf(client: Role["client"]): Probes {
  return client && "isProgram" in client && "probes" in client ? (client.probes as Probes) : {};
}

function probesOf({ command, methods }: ClientProgramOptions): Probes {
  const probes: Probes = {};
  for (const name of PROBES.filter((it) => methods.includes(it)))
    probes[name] = ({ probeProgram }) => (probeProgram ?? outsideRun)(command, name);
  return probes;
}

function outsideRun(): never {
  throw new UsageError("Pass the result of clientProgram as the client of a system or a role");
}

function assertValid(options: ClientProgramOptions): void {
  const unknown = Object.keys(options).find((key) => !OPTIONS.includes(key));
  if (unknown !== undefined) throw unknownName("option of clientProgram", unknown, OPTIONS);
  const { command, methods } = options;
  if (typeof command !== "function" && !wordsSchema.safeParse(command).success)
    throw new UsageError(`The command of clientProgram is ${JSON.stringify(command)}`, {
      hint: 'Write command: ({ url }) => ["./my-client", url].',
    });
  if (!wordsSchema.safeParse(methods).success)
    throw new UsageError(`The methods of clientProgram are ${JSON.stringify(methods)}`, {
      hint: 'List those that the program implements, as in methods: ["read", "write", "cas"].',
    });
  const reserved = methods.find((name) => RESERVED.includes(name));
  if (reserved !== undefined)
    throw new UsageError(
      `The methods of clientProgram include '${reserved}', which is no request`,
      {
        hint: "Remove it. Every program is notified of close. Watch streams and session tokens need a client class.",
      },
    );
}
