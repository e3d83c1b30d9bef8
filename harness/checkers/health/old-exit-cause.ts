// Users have stored these names as known failures, so this code must stay as it was in release 0.4.0.

const CAUSES = [
  /panicked at|\bpanic:|\bfatal error:|\w(?:Error|Exception)(?::|$)|^Error\b/,
  /\b(?:fatal|panic|assertion)\b/i,
  /\b(?:error|cannot|failed)\b/i,
];
const TIMESTAMP =
  /^(?:\[\d+\] |\d+:\w |raft)?\[?(?:\d{4}[-/]\d\d[-/]\d\d|\d\d \w{3} \d{4})[T ]+[\d:.,+Z-]+(?: UTC)?\]?\s*/;
const JAVA_PREFIX = /^(?:\[.*?\] )?(?:INFO|(WARN |ERROR )).*? - /;

/** The line by which 0.4.0 named a node's exit or failed start, and its text before the values were removed. */
export function oldExitCause(output: readonly string[]): { line: string; text: string } | null {
  const lines = output.filter((it) => !/^\s+at /.test(it)).map((it) => it.trim());
  const [line = lines.at(-1)] = CAUSES.flatMap(
    (kind) => lines.findLast((it) => kind.test(it)) ?? [],
  );
  if (line === undefined) return null;
  const told = /panicked at.*:$/.test(line) ? lines[lines.lastIndexOf(line) + 1] : undefined;
  return { line, text: oldMessageIn(told ?? line).replaceAll(/[[\]{}]/g, "") };
}

function oldMessageIn(line: string): string {
  const [, message, fields = ""] =
    /^\{.*?"(?:msg|message)": ?"((?:\\.|[^"\\])*)",?(.*?)\}?$/.exec(line) ?? [];
  if (message !== undefined) return `${message} ${fields.replaceAll('"', "")}`.trim();
  return line.replace(TIMESTAMP, "").replace(JAVA_PREFIX, "$1").replaceAll(/\s+/g, " ").trim();
}
