import { getSystemErrorMap, inspect } from "node:util";

const KNOWN = new Map(
  [...getSystemErrorMap()].map(([errno, [code, text]]) => [code, { errno, text }]),
);

export type ErrorCode =
  | "EACCES"
  | "EBADF"
  | "EEXIST"
  | "EINVAL"
  | "EISDIR"
  | "ELOOP"
  | "ENAMETOOLONG"
  | "ENOENT"
  | "ENOSPC"
  | "ENOTDIR"
  | "ENOTEMPTY"
  | "EPERM";

/** The failure of a simulated system call. {@link systemCall} turns it into the error that Node.js would throw. */
export class Errno {
  readonly code: ErrorCode;

  constructor(code: ErrorCode) {
    this.code = code;
  }
}

/** Runs `call`. An {@link Errno} becomes an error with Node's message, `code`, `errno`, `syscall`, `path` and `dest`. */
export function systemCall<T>(syscall: string, paths: readonly string[], call: () => T): T {
  try {
    return call();
  } catch (thrown) {
    if (!(thrown instanceof Errno)) throw thrown;
    const { code } = thrown;
    const [path, dest] = paths;
    const known = KNOWN.get(code);
    const subject = paths.map((one) => ` '${one}'`).join(" ->");
    throw Object.assign(
      new Error(`${code}: ${known?.text}, ${syscall}${subject}`),
      { errno: known?.errno, code, syscall },
      path === undefined ? {} : { path },
      dest === undefined ? {} : { dest },
    );
  }
}

/** The error for an argument of the wrong type. */
export function invalidType(name: string, expected: string, value: unknown): TypeError {
  const received = value === null || value === undefined ? value : `type ${typeof value}`;
  const message = `The "${name}" argument must be ${expected}. Received ${received}`;
  return Object.assign(new TypeError(message), { code: "ERR_INVALID_ARG_TYPE" });
}

export function invalidValue(name: string, value: unknown, problem = "is invalid"): TypeError {
  const error = new TypeError(`The argument '${name}' ${problem}. Received ${inspect(value)}`);
  return Object.assign(error, { code: "ERR_INVALID_ARG_VALUE" });
}

export function outOfRange(name: string, expected: string, value: number): RangeError {
  const message = `The value of "${name}" is out of range. It must be ${expected}. Received ${value}`;
  return Object.assign(new RangeError(message), { code: "ERR_OUT_OF_RANGE" });
}
