/** What the command line of Node.js, or of a runner such as tsx, asks for. */
export interface NodeOptions {
  readonly file: string;
  readonly args: readonly string[];
  /** The modules of `--require` and `--import`. */
  readonly required: readonly string[];
  readonly imported: readonly string[];
  /** Later files override earlier ones. */
  readonly envFiles: readonly { readonly path: string; readonly isOptional: boolean }[];
  readonly conditions: readonly string[];
  /** The tsconfig.json that applies to all files. Default: the nearest one above each file. */
  readonly tsconfig: string | undefined;
}

/** The simulator compiles TypeScript and maps stacks itself. */
export const REDUNDANT_MODULES =
  /^(tsx|ts-node|jiti|source-map-support|@swc-node|@swc\/register|esbuild-register)(\/|$)/;
/** Module hooks that only add tracing to imports. */
export const TRACING_HOOKS = /import-in-the-middle|@opentelemetry|@sentry|dd-trace|newrelic/;
const HARMLESS_FLAGS =
  /^(-T$|--(no-|experimental-|trace-|max[-_]|disable-|enable-source-maps|expose[-_]gc|stack[-_]|inspect|watch|unhandled-rejections|dns-result-order|pending-deprecation|use-(openssl|system|bundled)-ca|openssl-legacy|title|esm$|swc$|files$|transpile-only$|respawn$|exit-child$|clear|quiet$))/;
/** The options of file watchers that take a value. */
const WATCHER_OPTIONS = /^(--watch-path|--ignore|--ext|--include|--exclude|--delay|--signal)$/;

/**
 * Parses the arguments of a command such as `node --import tsx server.ts 8080`. Returns the reason if the simulator cannot
 * run it. @param inherited the words of NODE_OPTIONS.
 */
export function parseNodeOptions(
  runner: string,
  inherited: readonly string[],
  given: readonly string[],
): NodeOptions | string {
  const rest = [...inherited, ...given.slice(runner === "tsx" && given[0] === "watch" ? 1 : 0)];
  const [required, imported, conditions]: [string[], string[], string[]] = [[], [], []];
  const envFiles: NodeOptions["envFiles"][number][] = [];
  let tsconfig: string | undefined;
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (!word.startsWith("-"))
      return { file: word, args: rest, required, imported, envFiles, conditions, tsconfig };
    const [flag = "", attached] = word.split(/=(.*)/s);
    const value = (): string => attached ?? rest.shift() ?? "";
    if (/^(-r|--require|--import)$/.test(flag)) {
      const module = value();
      if (!REDUNDANT_MODULES.test(module)) (flag === "--import" ? imported : required).push(module);
    } else if (/^--(experimental-)?loader$/.test(flag)) {
      const module = value();
      if (!REDUNDANT_MODULES.test(module) && !TRACING_HOOKS.test(module))
        return `it does not support ${flag} ${module}`;
    } else if (/^--env-file(-if-exists)?$/.test(flag))
      envFiles.push({ path: value(), isOptional: flag !== "--env-file" });
    else if (runner === "node" && /^(-C|--conditions)$/.test(flag)) conditions.push(value());
    else if (/^(-P|--project|--tsconfig)$/.test(flag)) tsconfig = value();
    else if (runner === "nodemon" && /^(-x|--exec)$/.test(flag))
      rest.unshift(...value().split(/\s+/).slice(1));
    else if (
      WATCHER_OPTIONS.test(flag) ||
      (runner === "nodemon" && /^(-[wei]|--watch)$/.test(flag))
    )
      value();
    else if (flag !== "--" && !HARMLESS_FLAGS.test(flag))
      return `it does not support the Node.js option ${flag}`;
  }
  return "the command names no file";
}
