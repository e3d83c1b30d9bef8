import {
  closeSync,
  existsSync,
  openSync,
  readFileSync,
  readSync,
  realpathSync,
  statSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { UsageError } from "../../core/errors.ts";
import { type NodeOptions, parseNodeOptions } from "./node-options.ts";
import { shellCommands } from "./shell-words.ts";

/** The working directory and the environment of a command. */
export interface Surroundings {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
}

/** One start of Node.js. */
export type NodeCommand = NodeOptions & Surroundings;

type Words = readonly string[];

/** The simulator compiles TypeScript itself, and no file changes during a run. */
const RUNNERS = /^(node|nodejs|tsx|ts-node(-esm|-dev|-transpile-only)?|tsnd|jiti|nodemon)$/;
const PACKAGE_MANAGERS = /^(npm|pnpm|yarn)$/;
const BUILDS =
  /^(tsc|tsup|esbuild|swc|webpack|(nest|next|vite) build|next dev|prisma generate)( |$)/;
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;
const MAX_DEPTH = 20;
const HINT =
  'It runs Node.js programs, with a command such as ["node", "server.ts"], ["npm", "start"] or ["npx", "knex", "migrate:latest"]. It also runs binaries and shell scripts. Otherwise, use --on local. A hunt never does that by itself, because a real process can call real services.';

/**
 * Finds the Node.js programs that a command runs, through package scripts, `npx` and `sh -c`. Each starts when the one
 * before it has succeeded, as in `knex migrate:latest && node server.js`.
 * @throws UsageError with the reason if the simulator cannot run the command.
 */
export function nodeCommands(words: Words, at: Surroundings, depth = 0): readonly NodeCommand[] {
  if (depth > MAX_DEPTH) throw unsupported("its scripts call each other in a loop");
  const next = (rest: Words, changed = at): readonly NodeCommand[] =>
    nodeCommands(rest, changed, depth + 1);
  const [first, ...rest] = words;
  if (!first) throw unsupported("it names no program, and the simulator cannot run an image");
  const program = basename(first).replace(/\.(exe|cmd)$/, "");
  const [, name, value = ""] = ASSIGNMENT.exec(first) ?? [];
  if (name !== undefined) return next(rest, { ...at, env: { ...at.env, [name]: value } });
  if (/^(env|cross-env|exec|corepack)$/.test(program)) return next(rest);
  if (/^(npx|pnpx)$/.test(program)) return next(withoutFlags(rest));
  if (/^(sh|bash)$/.test(program) && /^-\w*c$/.test(rest[0] ?? ""))
    return scriptCommands(rest[1] ?? "", [], at, depth);
  if (PACKAGE_MANAGERS.test(program)) return managerCommands(program, rest, at, depth);
  if (program === "node" && rest[0] === "--run")
    return managerCommands(program, ["run", ...rest.slice(1)], at, depth);
  if (program === "dotenv" && rest.includes("--")) {
    const own = rest.slice(0, rest.indexOf("--"));
    const paths = own.filter((_, index) => own[index - 1] === "-e");
    const files = (paths.length > 0 ? paths.toReversed() : [".env"]).map((path) => ({
      path,
      isOptional: true,
    }));
    return next(rest.slice(own.length + 1)).map((it) => ({
      ...it,
      envFiles: [...it.envFiles, ...files],
    }));
  }
  if (program === "nest" && rest[0] === "start") return next(["node", nestMainFile(at.cwd)]);
  if (BUILDS.test([program, ...rest].join(" ")))
    throw new UsageError(`'${words.join(" ")}' builds the project`, {
      hint: "Build before the run, and give the role the command that starts the built program.",
    });
  if (!RUNNERS.test(program)) return next(["node", programFile(first, at.cwd), ...rest]);
  const inherited = shellCommands(at.env.NODE_OPTIONS ?? "", {})?.flat() ?? [];
  const options = parseNodeOptions(program, inherited, rest);
  if (typeof options === "string") throw unsupported(options);
  return [{ ...at, ...options, file: resolve(at.cwd, options.file) }];
}

/** Whether a command runs a program that is not Node.js, and so needs a stepper. */
export function isOtherProgram(words: Words, at: Surroundings): boolean {
  try {
    nodeCommands(words, at);
    return false;
  } catch (thrown) {
    return thrown instanceof OtherProgram;
  }
}

class OtherProgram extends UsageError {
  override readonly name = "UsageError";
}

function unsupported(reason: string): UsageError {
  return new UsageError(reason, { hint: HINT });
}

function withoutFlags(words: Words): Words {
  if (/^(-p|--package)$/.test(words[0] ?? "")) return withoutFlags(words.slice(2));
  return words[0]?.startsWith("-") ? withoutFlags(words.slice(1)) : words;
}

/** @param args are appended to the last command, as package managers do. */
function scriptCommands(
  script: string,
  args: Words,
  start: Surroundings,
  depth: number,
): readonly NodeCommand[] {
  const commands = shellCommands(script, start.env);
  if (commands === null) throw new OtherProgram(`'${script}' needs a real shell`, { hint: HINT });
  let at = start;
  return commands.flatMap((words, index) => {
    const [first = "", ...rest] = words;
    if (first === "cd") at = { ...at, cwd: resolve(at.cwd, rest[0] ?? ".") };
    else if (first === "export") {
      const pairs = rest.map((it) => ASSIGNMENT.exec(it)?.slice(1)).filter((it) => !!it);
      at = { ...at, env: { ...at.env, ...Object.fromEntries(pairs) } };
    } else if (first !== "echo")
      return nodeCommands(
        index === commands.length - 1 ? [...words, ...args] : words,
        at,
        depth + 1,
      );
    return [];
  });
}

interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly scripts?: Readonly<Record<string, string>>;
}

function managerCommands(
  manager: string,
  given: Words,
  at: Surroundings,
  depth: number,
): readonly NodeCommand[] {
  const { cwd, words } = managerOptions(manager, given, at.cwd);
  const [verb = "", ...rest] = words;
  if (/^(exec|x|dlx)$/.test(verb)) return nodeCommands(rest, { ...at, cwd }, depth + 1);
  const [name = "", ...args] = /^run(-script)?$/.test(verb) ? rest : words;
  const file = foundAbove(cwd, "package.json");
  if (file === null) throw unsupported(`there is no package.json in ${cwd} or above it`);
  const manifest: Manifest = readJson(file);
  const hasServer = existsSync(join(dirname(file), "server.js"));
  const scripts: Manifest["scripts"] = {
    ...(hasServer && { start: "node server.js" }),
    ...manifest.scripts,
  };
  if (scripts[name] === undefined) {
    if (manager !== "npm" && foundAbove(cwd, `node_modules/.bin/${name}`) !== null)
      return nodeCommands([name, ...args], { ...at, cwd }, depth + 1);
    throw new UsageError(`${file} has no script '${name}'`, {
      hint: `Its scripts are: ${Object.keys(scripts).join(", ") || "none"}.`,
    });
  }
  return (manager === "node" ? [name] : [`pre${name}`, name]).flatMap((event) => {
    const env = {
      ...at.env,
      npm_lifecycle_event: event,
      npm_package_name: manifest.name ?? "",
      npm_package_version: manifest.version ?? "",
    };
    const inPackage = { cwd: dirname(file), env };
    return scriptCommands(scripts[event] ?? "", event === name ? args : [], inPackage, depth);
  });
}

/** Separates a package manager's own options from the script and its arguments. */
function managerOptions(manager: string, given: Words, start: string) {
  const queue = [...given];
  const words: string[] = [];
  let cwd = start;
  for (let word = queue.shift(); word !== undefined && word !== "--"; word = queue.shift()) {
    const [flag = "", value] = word.split(/=(.*)/s);
    // Only npm takes options after the name of the script.
    const isPast = manager !== "npm" && words.some((it) => !/^(run|exec|dlx)$/.test(it));
    if (isPast) words.push(word);
    else if (/^(--prefix|--cwd|--dir|-C)$/.test(flag))
      cwd = resolve(cwd, value ?? queue.shift() ?? "");
    else if (/^(-w|--workspace|workspace|--filter|-F)$/.test(flag))
      cwd = workspaceFolder(value ?? queue.shift() ?? "", cwd);
    else if (!word.startsWith("-")) words.push(word);
  }
  return { cwd, words: [...words, ...queue] };
}

function workspaceFolder(name: string, cwd: string): string {
  const short = basename(name);
  const places = [name, `node_modules/${name}`, `apps/${short}`, `packages/${short}`];
  const file = places.map((it) => foundAbove(cwd, `${it}/package.json`)).find((it) => it !== null);
  if (file) return realpathSync(dirname(file));
  throw new UsageError(`there is no workspace '${name}' in ${cwd}`, {
    hint: "Name the workspace by its path, such as ./services/api.",
  });
}

/** `nest start` compiles this file and runs the result in a child process. */
function nestMainFile(cwd: string): string {
  const file = join(cwd, "nest-cli.json");
  const { sourceRoot = "src", entryFile = "main" } = existsSync(file) ? readJson(file) : {};
  return join(sourceRoot, entryFile);
}

/** The JavaScript file behind the name of an installed program, or behind a path. */
function programFile(name: string, cwd: string): string {
  const bare = name.replace(/(?<=.)@[^/]*$/, "");
  const file = name.includes("/")
    ? resolve(cwd, name)
    : foundAbove(cwd, `node_modules/.bin/${bare}`);
  const text =
    file !== null && statSync(file, { throwIfNoEntry: false })?.isFile() ? startOf(file) : "";
  if (file !== null && /^#!.*\b(node|tsx|ts-node)\b/.test(text)) return realpathSync(file);
  // pnpm installs shell scripts in place of links.
  const target = /"\$basedir\/(\.\.\/[^"]+)" +"\$@"/.exec(text)?.[1];
  if (file !== null && target !== undefined) return join(dirname(file), target);
  throw new OtherProgram(`'${name}' is not Node.js, or a Node.js program in node_modules/.bin`, {
    hint: HINT,
  });
}

/** A binary can have hundreds of megabytes. */
function startOf(file: string): string {
  const [descriptor, bytes] = [openSync(file, "r"), Buffer.alloc(16_384)];
  const size = readSync(descriptor, bytes);
  closeSync(descriptor);
  return bytes.toString("latin1", 0, size);
}

function foundAbove(folder: string, path: string): string | null {
  if (existsSync(resolve(folder, path))) return resolve(folder, path);
  return dirname(folder) === folder ? null : foundAbove(dirname(folder), path);
}

function readJson(file: string) {
  try {
    return JSON.parse(readFileSync(file, "utf8"));
  } catch (cause) {
    throw new UsageError(`${file} is not valid JSON: ${(cause as Error).message}`, {
      hint: "Fix the file.",
    });
  }
}
