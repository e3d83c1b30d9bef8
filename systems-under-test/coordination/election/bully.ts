import type { Algorithm, LeadershipState } from "./leadership.ts";
import type { Ranks } from "./ranks.ts";

const RESPONSE_TIMER = "answer";

/**
 * The bully algorithm (Garcia-Molina, "Elections in a Distributed Computing System", IEEE Transactions on Computers,
 * 1982). A node that loses its leader challenges all higher-ranked nodes, and becomes leader if none responds.
 */
export function createBully(leadership: LeadershipState, ranks: Ranks): Algorithm {
  const { env, setup } = leadership;
  let isChallenging = false;
  const stand = (): void => {
    isChallenging = true;
    const higher = env.peers.filter((peer) => ranks.isAbove(peer, env.self));
    leadership.vacate();
    for (const peer of higher) leadership.send(peer, { type: "challenge" });
    env.setTimer(RESPONSE_TIMER, higher.length === 0 ? 0 : setup.settings.patienceMs / 4);
  };
  const endChallenge = (): void => {
    isChallenging = false;
    env.clearTimer(RESPONSE_TIMER);
  };
  return {
    stand,
    beat: () => ranks.beat(),
    onTimer() {
      endChallenge();
      ranks.lead();
    },
    handlers: {
      leads(from, { term }) {
        if (ranks.isAbove(from, env.self)) {
          endChallenge();
          ranks.onLeader(from, term);
        } else if (!leadership.isHeld && !isChallenging) stand();
      },
      challenge(from) {
        leadership.send(from, { type: "outranked" });
        if (!leadership.isHeld && !isChallenging) stand();
      },
      outranked() {
        endChallenge();
        leadership.waitForLeader();
      },
    },
  };
}
