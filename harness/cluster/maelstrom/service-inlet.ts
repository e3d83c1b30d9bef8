import { deriveSeed, type Seed } from "../../core/random.ts";
import { hideLongIntegers, showLongIntegers } from "../../core/values/long-integers.ts";
import { type Message, SERVICE_NAMES } from "../../node/message.ts";
import type { Inlet } from "./dispatch.ts";
import type { Service } from "./services/service.ts";
import { createServices } from "./services/services.ts";

/** Maelstrom's services as network endpoints, by name. `reply` sends a service's response. */
export function serviceInlets(
  seed: Seed,
  reply: (name: string, to: string, line: string) => void,
): ReadonlyMap<string, Inlet> {
  const services = createServices(deriveSeed(seed, "services"));
  return new Map(
    SERVICE_NAMES.map((name) => [
      name,
      serviceInlet(name, services[name], (to, line) => reply(name, to, line)),
    ]),
  );
}

/** Wraps a service as a network endpoint that responds to each message as soon as it arrives. */
function serviceInlet(
  name: string,
  service: Service,
  reply: (to: string, line: string) => void,
): Inlet {
  return {
    isService: true,
    accept(line) {
      // The line has already been validated as a message.
      const { src, body }: Message = JSON.parse(hideLongIntegers(line));
      const { msg_id = null } = body;
      const answer = { ...service.answer(src, body), in_reply_to: msg_id };
      reply(src, showLongIntegers(JSON.stringify({ src: name, dest: src, body: answer })));
      return true;
    },
  };
}
