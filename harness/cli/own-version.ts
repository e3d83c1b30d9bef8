/** In these commands, `--version VALUE` selects the version of a server. */
const TAKE_SERVER_VERSION = ["run", "test", "hunt", "doctor"];
const VERSION_NUMBER = /^v?\d+(\.\d+)*([-+].*)?$/;

/**
 * Whether the arguments have `--version` without a value, which asks for Faultline's own version.
 * A command that takes no version refuses a version number, and any other word is its positional argument.
 */
export function wantsOwnVersion(args: readonly string[]): boolean {
  const command = args.find((it) => !it.startsWith("-")) ?? "";
  return args.some((arg, at) => {
    if (arg !== "--version") return false;
    const next = args[at + 1];
    if (next === undefined || next.startsWith("-")) return true;
    const takesValue = TAKE_SERVER_VERSION.includes(command) && args.indexOf(command) < at;
    return !takesValue && !VERSION_NUMBER.test(next);
  });
}
