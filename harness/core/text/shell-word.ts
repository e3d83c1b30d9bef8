/** Characters that a terminal acts on, or that reports replace. Line breaks are safe within quotes. */
const HIDDEN = /(?!\n)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** Quotes a word for a POSIX shell if necessary. zsh expands a leading `=`. */
export function shellWord(word: string): string {
  if (/^(?!=)[\w@%+=:,./-]+$/.test(word)) return word;
  return `'${word.replaceAll("'", `'\\''`).replace(HIDDEN, (it) => `'"$(printf '${octal(it)}')"'`)}'`;
}

function octal(character: string): string {
  return Array.from(new TextEncoder().encode(character), (it) => `\\${it.toString(8)}`).join("");
}
