import { basename } from "node:path";

/** The main file of a Node.js program, and the program's own arguments. */
export interface NodeCommand {
  readonly file: string;
  readonly args: readonly string[];
}

const RUNNERS = /^(node|nodejs|tsx|ts-node|jiti)(\.exe)?$/;
const TAKES_A_MODULE = /^(--import|--require|-r|--loader|--experimental-loader)$/;
/** The simulator compiles TypeScript and maps stacks itself. */
const REDUNDANT_MODULES = /^(tsx|ts-node|jiti|source-map-support|@swc-node|esbuild-register)(\/|$)/;
const HARMLESS_FLAGS =
  /^--(no-|experimental-|trace-|max-|disable-warning|enable-source-maps|expose-gc|stack-|esm$|transpile-only$)/;

/** Parses a command such as `node --import tsx server.ts 8080`. Returns the reason if the simulator cannot run it. */
export function parseNodeCommand(command: readonly string[]): NodeCommand | string {
  const [program = "", ...rest] = command[0] === "npx" ? command.slice(1) : command;
  if (!RUNNERS.test(basename(program))) return `'${program}' is not Node.js`;
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (!word.startsWith("-")) return { file: word, args: rest };
    const [flag = "", value] = word.split("=");
    if (TAKES_A_MODULE.test(flag)) {
      const module = value ?? rest.shift() ?? "";
      if (!REDUNDANT_MODULES.test(module)) return `it does not support ${flag} ${module}`;
    } else if (!HARMLESS_FLAGS.test(flag)) return `it does not support the Node.js option ${flag}`;
  }
  return "the command names no file";
}
