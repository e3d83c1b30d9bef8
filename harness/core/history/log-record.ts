// Separates the message of a log line from its header, in the formats of the common logging libraries.

export type LogLevel = "WARN" | "ERROR" | "FATAL" | "PANIC";

export interface LogRecord {
  /** Null for INFO and below, and for a line without a level. */
  readonly level: LogLevel | null;
  /** In a structured line, this includes the field that has the error. */
  readonly message: string;
  /** The other fields of a JSON or logfmt line, as `name=value`. Null for a line of text. */
  readonly fields: readonly string[] | null;
}

/** A log line without its timestamp, thread, module and escapes. A level above INFO is kept. */
export function messageIn(line: string): string {
  const { fields, level, message } = logRecordOf(line);
  return [level ?? [], message, fields ?? []].flat().join(" ").trim();
}

export function logRecordOf(line: string): LogRecord {
  const plain = line.replace(COLORS, "").trim();
  const { level, rest } = withoutHeader(plain);
  const record = structured(rest, level);
  if (record !== null) return record;
  // Some libraries put the fields after the message, as JSON.
  const at = rest.indexOf('\t{"');
  const message =
    at < 0 ? rest : `${rest.slice(0, at)} ${fieldsText(pairsIn(rest.slice(at + 1))).join(" ")}`;
  return { level, message: tidied(message) || tidied(plain), fields: null };
}

export const COLORS = new RegExp(`${String.fromCharCode(27)}\\[[\\d;]*m`, "g");

const LEVELS: readonly (readonly [LogLevel, RegExp])[] = [
  ["WARN", /^(?:w|wrn|warn|warning|40)$/i],
  ["ERROR", /^(?:e|err|erro|error|severe|50)$/i],
  ["FATAL", /^(?:f|c|ftl|fata|fatal|crit|critical|60)$/i],
  ["PANIC", /^d?panic$/i],
];

function levelOf(word: string | undefined): LogLevel | null {
  return LEVELS.find(([, names]) => names.test(word ?? ""))?.[0] ?? null;
}

const WORDS =
  "TRACE|DEBUG|DBG|INFO|INF|NOTICE|NOTE|LOG|WARNING|WARN|WRN|ERROR|ERR|SEVERE|FATAL|FTL|CRITICAL|CRIT|D?PANIC";
const TIME = String.raw`\d\d?:\d\d:\d\d(?:[.,]\d+)?(?:Z| ?[+-]\d\d:?\d\d| UTC)?`;
const DATE = String.raw`(?:\d{4}[-/]\d\d[-/]\d\d|\d\d \w{3} \d{4}|[A-Z][a-z]{2} [ \d]\d)`;

/** A header starts with one of these. The first group is the level. */
const OPENERS = [
  new RegExp(
    String.raw`^(?:\[\d+\] |\d+:\w |raft)?\[?(?:${DATE}[T ]+)?${TIME}\]?:?(?:\s+[#*](?= ))?`,
  ),
  new RegExp(String.raw`^([IWEF])\d{4,8} ${TIME} +\d+ \S+\]`), // glog
  new RegExp(String.raw`^(?:\[.*?\] )?\[?(${WORDS})(?::[\w.]+:(?=\S)| *\]|:|(?=\s))`),
  new RegExp(String.raw`^(?:\[ ?(${WORDS}) *\]:?)`, "i"),
];
/** Only after an opener are these a part of the header. */
const OTHER_PARTS = [
  new RegExp(String.raw`^(${WORDS})(?=\t)`, "i"), // zap
  /^([DINWEC]) \|/, // capnslog
  /^\[(?:[^[\]]|\[[^[\]]*\])*\](?::?(?=\s)|-)/,
  /^<[\d.]+>|^[-|](?=\s)|^\d+(?= +(?:\[|---))|^---|^:(?=\s)/,
];
/** A module, a logger or a line of code. The class of an exception is a part of the message. */
const MODULE =
  /^(?![\w.$]*(?:Error|Exception)\b)(?:[\w$-]+(?:(?:::|[./])[\w$@-]+)+(?::\d+)?(?::(?=\s)|(?= +[-:] |\t)|\])|[\w$]+(?::\d+)?(?: +- |\]))/;

function withoutHeader(line: string): { level: LogLevel | null; rest: string } {
  let [level, rest]: [LogLevel | null, string] = [null, line];
  for (let parts = OPENERS; ; ) {
    const part = parts.find((it) => it.test(rest));
    const match = part?.exec(rest);
    if (!match) return { level, rest };
    level ??= levelOf(match[1]);
    rest = rest.slice(match[0].length).trimStart();
    if (parts === OPENERS) parts = [...OPENERS, ...OTHER_PARTS, MODULE];
    // A second such name is probably a file that the message is about.
    if (part === MODULE) parts = parts.filter((it) => it !== MODULE);
  }
}

type Pair = readonly [name: string, value: string];

const JSON_PAIR = /"([^"\\]+)": ?(?:"((?:\\.|[^"\\])*)(?:"|\\?$)|(\[[^[\]{}]*\]|[^\s,{}[\]"]+))/g;
const LOGFMT_PAIR = /(?<=^|\s)([\w.@-]+)=(?:"((?:\\.|[^"\\])*)(?:"|\\?$)|(\S*))/g;
const MESSAGE = /^@?(?:msg|message|event)$/;
const LEVEL = /^@?(?:level|lvl|levelname|severity|log\.level|s)$/;
const ERROR = /^(?:err|error|exception|error\.message)$/;
const HEADER =
  /^@?(?:t|ts|time|timestamp|asctime|\$date|caller|logger(?:_name)?|module|target|source|file(?:name)?|line(?:_number)?|func(?:tion)?|thread(?:_name)?|pid|hostname|v|version|c|ctx|stack(?:_?trace)?)$/;

/** The pairs are not parsed as a whole, because the end of a line may be cut off. */
function pairsIn(text: string): readonly Pair[] {
  const pairs = text.matchAll(text.startsWith("{") ? JSON_PAIR : LOGFMT_PAIR);
  return [...pairs].map(([, name = "", quoted, bare]) => [name, unescaped(quoted ?? bare ?? "")]);
}

function structured(text: string, outer: LogLevel | null): LogRecord | null {
  if (!/^(?:\{ ?"|[\w.@-]+=)/.test(text)) return null;
  const pairs = pairsIn(text);
  const [message, level, error] = [MESSAGE, LEVEL, ERROR].map((kind) =>
    pairs.find(([name]) => kind.test(name)),
  );
  if (message === undefined) return null;
  return {
    level: levelOf(level?.[1]) ?? outer,
    message: error ? `${message[1]}: ${error[1]}` : message[1],
    fields: fieldsText(pairs.filter((it) => ![message, level, error].includes(it))),
  };
}

function fieldsText(pairs: readonly Pair[]): readonly string[] {
  return pairs.flatMap(([name, value]) => (HEADER.test(name) ? [] : `${name}=${value}`));
}

function unescaped(value: string): string {
  return tidied(
    value
      .replaceAll(/\\u([\da-f]{4})/gi, (_, code) => String.fromCharCode(Number.parseInt(code, 16)))
      .replaceAll(/\\(.)/g, (_, char) => ("nrt".includes(char) ? " " : char)),
  );
}

/** JSON inside a message keeps its names and values, without their quotes. */
function tidied(text: string): string {
  const unquoted = /\{\\*"/.test(text) ? text.replaceAll(/\\*"/g, "") : text;
  return unquoted.replaceAll(/\s+/g, " ").trim();
}
