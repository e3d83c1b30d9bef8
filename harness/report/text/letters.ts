/** The label of a counterexample's operation in tables, diagrams and the timeline: `A` to `Z`, `A2`, ... */
export function letterOf(position: number): string {
  const round = Math.floor(position / 26);
  return `${String.fromCharCode(65 + (position % 26))}${round === 0 ? "" : round + 1}`;
}
