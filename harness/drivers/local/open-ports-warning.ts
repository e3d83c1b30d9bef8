import type { OpenPort } from "./open-ports.ts";

const CLEAR_LINE = "\r\x1b[K";
/** A hunt starts many clusters, and one warning for each node is enough. */
const warned = new Set<string>();

/** Writes to stderr itself, because the API and the processes of a hunt discard status messages. */
export function warnOfOpenPorts(system: string, ports: readonly OpenPort[]): void {
  const news = ports.filter(({ node }) => !warned.has(`${system} ${node}`));
  if (news.length === 0) return;
  for (const { node } of news) warned.add(`${system} ${node}`);
  const list = new Set(news.map(({ node, port, protocol }) => `${node} on ${protocol} ${port}`));
  process.stderr.write(
    `${process.stderr.isTTY ? CLEAR_LINE : ""}Warning: ${system} listens beyond loopback, so other machines may be able to reach it: ${[...list].sort().join(", ")}.\n` +
      "Hint: Make each node listen only on its `host`, which is 127.0.0.1 here, or use --on docker.\n",
  );
}
