/** `1 read` or `1200 reads`, for messages. Reports use `countOf`, which also groups the digits. */
export function plural(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}

/** `the only read`, or `all 3 reads`. */
export function allOf(count: number, noun: string): string {
  return count === 1 ? `the only ${noun}` : `all ${count} ${noun}s`;
}

/** `no read`, or `none of the 3 reads`. */
export function noneOf(count: number, noun: string): string {
  return count === 1 ? `no ${noun}` : `none of the ${count} ${noun}s`;
}
