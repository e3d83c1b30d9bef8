/** What the simulator in this process is doing, for the progress line and the time limit of a seed. */
export interface Activity {
  /** Such as `starting api1`. */
  readonly text: string;
  /** Whether this is the work that is done once for all seeds. */
  readonly isSetup: boolean;
}

let listener = (_: Activity): void => {};

/** Replaces the previous listener. */
export function watchActivity(next: (activity: Activity) => void): void {
  listener = next;
}

export function reportActivity(text: string, isSetup = false): void {
  listener({ text, isSetup });
}
