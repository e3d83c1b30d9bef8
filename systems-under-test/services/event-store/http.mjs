// JSON over HTTP. It stands in for your web framework and your HTTP client.
import { Agent, createServer, request } from "node:http";

const agent = new Agent({ keepAlive: true });

/**
 * Serves each route as `POST /name`. A route that throws responds with status 503.
 * @param {Record<string, (body: any) => unknown>} routes
 */
export function serve(routes) {
  createServer(async (incoming, response) => {
    try {
      const route = routes[incoming.url?.slice(1) ?? ""];
      if (route === undefined) response.writeHead(404).end(`there is no route ${incoming.url}`);
      else response.end(JSON.stringify((await route(JSON.parse(await textOf(incoming)))) ?? null));
    } catch (error) {
      response.writeHead(503).end(String(error));
    }
  }).listen(Number(process.env.PORT), process.env.HOST);
}

/**
 * Resolves with the response. If it rejects, the request may or may not have taken effect.
 * @param {string} url
 * @param {unknown} body
 * @returns {Promise<any>}
 */
export async function post(url, body = null, timeoutMs = 1_000) {
  const outgoing = request(url, { method: "POST", agent });
  const timer = setTimeout(() => outgoing.destroy(new Error(`${url} timed out`)), timeoutMs);
  try {
    /** @type {import("node:http").IncomingMessage} */
    const response = await new Promise((resolve, reject) => {
      outgoing.on("response", resolve).on("error", reject).end(JSON.stringify(body));
    });
    const text = await textOf(response);
    if (response.statusCode !== 200) throw new Error(text);
    return JSON.parse(text);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * @param {import("node:http").IncomingMessage} message
 * @returns {Promise<string>}
 */
function textOf(message) {
  return new Promise((resolve, reject) => {
    let text = "";
    message.setEncoding("utf8").on("data", (chunk) => (text += chunk));
    message.on("end", () => resolve(text)).on("error", reject);
  });
}
