import { NO_CONNECTION, type Segment } from "../engine/incarnation.ts";
import { httpDecoder, REQUEST_LINE } from "./http.ts";
import { mqttDecoder } from "./mqtt.ts";
import { postgresDecoder } from "./postgres.ts";
import { redisDecoder } from "./redis.ts";
import { type Decoder, printable, READ_BYTES, type Traffic } from "./text.ts";

/** Each protocol, by how its first segment starts. */
const PROTOCOLS: readonly (readonly [RegExp, (scripts: Map<string, string>) => Decoder])[] = [
  [REQUEST_LINE, httpDecoder],
  [/^\0\0.{2}\0.\0.(?:[^\0]+\0[^\0]*\0)*?user\0/s, postgresDecoder],
  [/^\*\d+\r\n\$\d/, redisDecoder],
  [/^.{2,5}\0.(?:MQTT|MQIsdp)/s, mqttDecoder],
];

/** Describes the segments of each connection as messages of its protocol, or else by their first bytes. */
export class TrafficReader {
  readonly #decoders = new Map<number, Decoder | undefined>();
  /** A Redis script is loaded on one connection and then used on all. */
  readonly #scripts = new Map<string, string>();

  read({ connection, data, isFromOpener }: Segment): Traffic {
    if (connection === NO_CONNECTION) return { type: "datagram", detail: printable(data) };
    if (!this.#decoders.has(connection)) {
      const start = data.toString("latin1", 0, READ_BYTES);
      const protocol = PROTOCOLS.find(([pattern]) => pattern.test(start));
      this.#decoders.set(connection, protocol?.[1](this.#scripts));
    }
    try {
      const traffic = this.#decoders.get(connection)?.(data, isFromOpener);
      if (traffic) return traffic;
    } catch {
      // A program can send anything, such as a length that points past the end of the segment.
    }
    return { type: "data", detail: printable(data) };
  }
}
