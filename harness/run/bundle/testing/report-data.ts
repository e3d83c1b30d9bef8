import { inflateSync } from "node:zlib";

/** The compressed data that a report embeds, as text. */
export function embeddedIn(html: string): readonly string[] {
  return [...html.matchAll(/octet-stream" id="\w+">([^<]+)/g)].map(([, it = ""]) =>
    String(inflateSync(Buffer.from(it, "base64"))),
  );
}
