/** For servers that list keys only by their parent: the key `r7-a` of `ranges` becomes `r7/a`, and its prefix `r7/`. */
export function nestedKey(key: string, separator: string): string {
  return key.replace(/(?<=\d)-(?=[a-z]?$)/, separator);
}
