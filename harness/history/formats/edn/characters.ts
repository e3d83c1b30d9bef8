/** EDN's syntax characters. */
export const CharCode = {
  lineFeed: 10,
  quote: 34,
  hash: 35,
  apostrophe: 39,
  openParenthesis: 40,
  closeParenthesis: 41,
  comma: 44,
  semicolon: 59,
  lessThan: 60,
  at: 64,
  openBracket: 91,
  backslash: 92,
  closeBracket: 93,
  caret: 94,
  underscore: 95,
  backtick: 96,
  openBrace: 123,
  closeBrace: 125,
  tilde: 126,
} as const;

export function isBlank(code: number): boolean {
  return code <= 32 || code === CharCode.comma || code === 0xfeff || code === 0xa0;
}

/** Whether a character ends a token. */
export function isDelimiter(code: number): boolean {
  return (
    isBlank(code) ||
    code === CharCode.quote ||
    code === CharCode.semicolon ||
    code === CharCode.openParenthesis ||
    code === CharCode.openBracket ||
    code === CharCode.openBrace ||
    closes(code)
  );
}

/** Whether `code` is a closing bracket and, if `open` is given, matches it. */
export function closes(code: number, open?: number): boolean {
  switch (code) {
    case CharCode.closeParenthesis:
      return open === undefined || open === CharCode.openParenthesis;
    case CharCode.closeBracket:
      return open === undefined || open === CharCode.openBracket;
    case CharCode.closeBrace:
      return open === undefined || open === CharCode.openBrace;
    default:
      return false;
  }
}

const RECORD_AHEAD = /[ \t,]*[{#]/y;

/** Whether another map or object starts at `at`, on the same line. */
export function isRecordAhead(text: string, at: number): boolean {
  RECORD_AHEAD.lastIndex = at;
  return RECORD_AHEAD.test(text);
}
