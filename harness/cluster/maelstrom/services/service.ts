import type { Body } from "../../../node/message.ts";

/** A Maelstrom service, which any node can send requests to. */
export interface Service {
  /** Handles a request from `client` synchronously, without taking any time. */
  answer(client: string, request: Body): Body;
}

/** The error for an unsupported request. Maelstrom sends no response, which leaves programs waiting forever. */
export function notSupported({ type }: Body): Body {
  return { type: "error", code: 10, text: `this service does not support '${type}'` };
}
