import { AMONG_EQUALS, AWAY, CUT_WHILE_SLOW, LAGGING, SUDDEN } from "./among-equals.ts";
import type { Part, Scene } from "./scene.ts";

/** Beside others: a scene of its own would take a second from those that show more. */
const NAP: Part = { faults: ["pause"], targets: [["one"]], after: [0, 0], lasts: [200, 300] };

const DARK: Scene = [powerLoss("all", 300)];

const TWICE_SUDDEN: Scene = [powerLoss("minority", 250), powerLoss("minority", 1_100)];

/** Those that wait for a decision go on with their logs, crash, and serve clients again before it comes. */
const LEFT_IN_DOUBT: Scene = [
  {
    faults: ["kill", "power-loss"],
    targets: [["minority"]],
    after: [150, 250],
    lasts: [1_900, 1_950],
  },
  powerLoss("majority", 700),
];

/** Most forget what they were just told, and those that could tell them again are gone when they are back. */
const NOBODY_TO_ASK: Scene = [
  powerLoss("majority", 250),
  { faults: ["kill"], targets: [["minority"]], after: [400, 450], lasts: [700, 750] },
];

/** Equals that can lose their power, and stand in for each other: what they do wrong shows when they know different things. */
export const AMONG_REPLICAS: readonly Scene[] = [
  [powerLoss("minority", 400), NAP],
  CUT_WHILE_SLOW,
  DARK,
  LAGGING,
  AWAY,
  CUT_WHILE_SLOW,
  DARK,
  CUT_WHILE_SLOW,
  SUDDEN,
  ...AMONG_EQUALS,
];

/** Equals that can lose their power, and need each other: a loss hits one step of a few requests, so it takes many to hit every step. */
export const AMONG_SHARDS: readonly Scene[] = [
  TWICE_SUDDEN,
  LEFT_IN_DOUBT,
  [...CUT_WHILE_SLOW, NAP],
  NOBODY_TO_ASK,
  TWICE_SUDDEN,
  LEFT_IN_DOUBT,
  NOBODY_TO_ASK,
  TWICE_SUDDEN,
  ...AMONG_EQUALS,
];

function powerLoss(target: string, afterMs: number): Part {
  return {
    faults: ["power-loss"],
    targets: [[target]],
    after: [afterMs, afterMs + 100],
    lasts: [20, 50],
  };
}
