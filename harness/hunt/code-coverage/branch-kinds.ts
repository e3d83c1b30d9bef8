// Recognizes error handling and logging by the idioms of Go, Rust, C, C++ and Java.

export type BranchKind = "logic" | "error" | "logging";

/** Precedes the condition of an `else` branch. */
export const ELSE_OF = "(else of) ";

const ERROR_TESTS = [
  /(\be|err\w*|Err\w*)(\(\))? != nil|\berrors\.(Is|As)\(|\berr [!=]= (?!nil)/,
  /\bErr\(.*(=>|\) = )|\.is_err\(\)|\blet Ok\(.*else/,
  /\bcatch\b|\berrno\b|!\w+\.ok\(\)|\((err|error|ec|rc)\)|\b(err|rc|ret|rv) (!=|<) 0/,
  /(?<![cC]mp|ompare|ompareTo)\([^()]*\)+ (< 0|== -1)|== \w*(_ERR|_ERROR|_FAILED)\b|!= \w*_OK\b/,
];
const SUCCESS_TEST = /err\w* == nil|\blet Ok\(|\.(is_)?ok\(\)/i;
const FAILURES = [
  /\breturn\b.*(\berr\b|\b[eE]rr[A-Z(]|Error|\berrors\.|_ERR|\s-(1|E[A-Z]+);)|(^|=> )Err\(/,
  /\b(panic|unreachable|unimplemented|todo|bail|abort|_?exit|die|perror|fatal|assert)(f|ln)?!?\(/i,
  /\bthrow\b|\bgoto \w*(err|fail)|\bhttp\.Error\(/,
];
const LOGGING =
  /^[\w.:()>-]*(\b(debug|trace|info|warn|warning|error)[fw]?|\be?print(f|ln)?|\b[dv]?log[f]?)!?\(|^(fprintf\(stderr|std::c(err|log)|metrics\.)/i;
const EXIT = /^(return|break|continue)\b/;
/** A failure may follow a little cleanup, such as an unlock. */
const MAX_FAILURE_STATEMENTS = 3;
/** A longer handler is a recovery procedure, which a hunt should reach. */
const MAX_HANDLER_STATEMENTS = 10;

export function classify(condition: string, statements: readonly string[]): BranchKind {
  const isElse = condition.startsWith(ELSE_OF);
  const testsForError = ERROR_TESTS.some((it) => it.test(condition));
  const fails = (text: string): boolean => FAILURES.some((it) => it.test(text));
  const work = statements.filter((it) => fails(it) || !LOGGING.test(it));
  if (work.length > MAX_HANDLER_STATEMENTS) return "logic";
  if (isElse ? !testsForError && SUCCESS_TEST.test(condition) : testsForError) return "error";
  if (work.length === 0) return "logging";
  const last = work.findLast((it) => fails(it) || !EXIT.test(it)) ?? "";
  const isPlain = work.length <= MAX_FAILURE_STATEMENTS && !work.some((it) => /^if\b/.test(it));
  return isPlain && fails(last) ? "error" : "logic";
}
