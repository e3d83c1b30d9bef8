/** One step of an explanation: a sequence of text fragments and operation ids. */
export type Step = readonly (string | { readonly id: number })[];

/** A template tag that builds a step. Other steps can be embedded in it. */
export function step(
  literals: TemplateStringsArray,
  ...values: readonly (Step | string | number)[]
): Step {
  return literals.flatMap((literal, i) => {
    const value = values[i] ?? [];
    return [literal, ...(typeof value === "object" ? value : [String(value)])];
  });
}

export function joinSteps(steps: readonly Step[], separator: string): Step {
  return steps.flatMap((each, i) => (i === 0 ? each : [separator, ...each]));
}

export function stepText(parts: Step, describeId: (id: number) => string = String): string {
  return parts.map((part) => (typeof part === "string" ? part : describeId(part.id))).join("");
}
