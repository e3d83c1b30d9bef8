/** The steps between consecutive nodes of a path. Consecutive steps within one session are merged. */
export function stepsAlong<S extends { readonly to: number }>(
  path: readonly number[],
  stepFrom: (from: number, to: number) => S,
  isWithinSession: (step: S) => boolean,
): readonly S[] {
  const steps: S[] = [];
  for (const [at, to] of path.slice(1).entries()) {
    const step = stepFrom(path[at] as number, to);
    const last = steps.at(-1);
    if (last !== undefined && isWithinSession(last) && isWithinSession(step))
      steps[steps.length - 1] = { ...last, to };
    else steps.push(step);
  }
  return steps;
}
