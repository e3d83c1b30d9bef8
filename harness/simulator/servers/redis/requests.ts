const ASTERISK = 0x2a;
const DOLLAR = 0x24;
const LINE_FEED = 0x0a;
/** The server closes a connection that exceeds these, and it should get the chance to. */
const MAX_LINE_BYTES = 64 * 1_024;
const MAX_WORD_BYTES = 512 * 2 ** 20;
/** Command names, options and timeouts are short, and the simulator reads nothing else. */
const MAX_READ_WORD_BYTES = 32;
const MS_PER_S = 1_000;

export interface Request {
  readonly bytes: Buffer;
  /** The command and its arguments in upper case. Long arguments are cut off. Empty for a malformed request. */
  readonly words: readonly string[];
}

/** Splits what a client sends into requests. Malformed input is passed on whole, for the server to reject. */
export class RequestReader {
  #chunks: Buffer[] = [];
  #size = 0;
  /** The size below which the next request cannot be complete. */
  #needed = 0;

  read(chunk: Buffer): readonly Request[] {
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    if (this.#size < this.#needed) return [];
    let rest = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    const requests: Request[] = [];
    let parsed = parse(rest);
    for (; typeof parsed !== "number"; parsed = parse(rest)) {
      requests.push(parsed);
      rest = rest.subarray(parsed.bytes.length);
    }
    this.#chunks = rest.length === 0 ? [] : [rest];
    this.#size = rest.length;
    this.#needed = parsed;
    return requests;
  }
}

/** Returns the first request, or the least number of bytes that it needs. */
function parse(input: Buffer): Request | number {
  const malformed = { bytes: input, words: [] };
  const lineEnd = (start: number): number => input.indexOf(LINE_FEED, start) + 1;
  const unfinishedLine = (start: number): Request | number =>
    input.length - start > MAX_LINE_BYTES ? malformed : input.length + 1;
  let end = lineEnd(0);
  if (end === 0) return unfinishedLine(0);
  if (input[0] !== ASTERISK) {
    const words = input.toString("latin1", 0, end).trim().toUpperCase().split(/\s+/);
    return { bytes: input.subarray(0, end), words };
  }
  const words: string[] = [];
  for (let count = Number(input.toString("latin1", 1, end)); count > 0; count--) {
    const start = lineEnd(end);
    if (start === 0) return unfinishedLine(end);
    const size = Number(input.toString("latin1", end + 1, start));
    const isSize = Number.isInteger(size) && size >= 0 && size <= MAX_WORD_BYTES;
    if (input[end] !== DOLLAR || !isSize) return malformed;
    end = start + size + 2;
    if (end > input.length) return end;
    const word = input.toString("latin1", start, start + Math.min(size, MAX_READ_WORD_BYTES));
    words.push(word.toUpperCase());
  }
  return { bytes: input.subarray(0, end), words };
}

/** How long a command may block: 0 for no limit, and null if it never blocks. */
export function blockingMs({ words }: Request): number | null {
  switch (words[0]) {
    case "BLPOP":
    case "BRPOP":
    case "BRPOPLPUSH":
    case "BLMOVE":
    case "BZPOPMIN":
    case "BZPOPMAX":
      return Number(words.at(-1)) * MS_PER_S;
    case "BLMPOP":
    case "BZMPOP":
      return Number(words[1]) * MS_PER_S;
    case "WAIT":
    case "WAITAOF":
      return Number(words.at(-1));
    case "XREAD":
    case "XREADGROUP": {
      // The names of the group and the consumer come first, and may be any words.
      const options = words.slice(words[1] === "GROUP" ? 4 : 1);
      const at = options.indexOf("BLOCK");
      return at >= 0 && at < options.indexOf("STREAMS") ? Number(options[at + 1]) : null;
    }
    default:
      return null;
  }
}

/** The settings with which the server acts on its own in ways that a client notices. */
export const TIMED_SETTING = /^\s*(notify-keyspace-events|timeout)\b/im;

/** Whether the server's own timers can send something to a client after this request. */
export function needsTimers({ words }: Request): boolean {
  const [command, subcommand] = words;
  if (command === "CONFIG" && subcommand === "SET")
    return words.some((word) => TIMED_SETTING.test(word));
  return (
    command === "WAITAOF" ||
    (command === "CLIENT" && (subcommand === "PAUSE" || subcommand === "TRACKING"))
  );
}

/** Whether the request would make the server reach the real network or load native code. */
export function escapes({ words: [command, first] }: Request): boolean {
  if (command === "REPLICAOF" || command === "SLAVEOF") return first !== "NO";
  return command === "MIGRATE" || (command === "MODULE" && first?.startsWith("LOAD") === true);
}

export function encode(...words: readonly string[]): Buffer {
  const parts = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
  return Buffer.from(`*${words.length}\r\n${parts.join("")}`);
}
