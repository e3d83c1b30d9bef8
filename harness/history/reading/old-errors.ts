import { isServedStatus, REJECTED, UNAVAILABLE } from "../../core/history/served.ts";
import { isJsonObject, type Json } from "../../core/values/json.ts";

/** As in `POST /orders: 429 slow down` and `GET /orders: connect ECONNREFUSED`. */
const OLD_HTTP_ERROR = /^[A-Z]+ \/\S*: (?:(?<status>\d{3})\b|\w+ ECONN)/;

/** Earlier releases gave every definite failure of `httpClient` one name. Only its text said whether it was served. */
export function translateOldError(error: Json): Json {
  if (!Array.isArray(error) || error[0] !== "temporarily-unavailable") return error;
  const found = OLD_HTTP_ERROR.exec(String(error[1]))?.groups;
  if (found === undefined) return error;
  const isServed = found.status === undefined ? false : isServedStatus(Number(found.status));
  return isServed === undefined ? error : [isServed ? REJECTED : UNAVAILABLE, ...error.slice(1)];
}

/** In earlier releases, only the first line of an incident's message said how the node ended. */
export function translateOldIncident(value: Json | undefined): Json | undefined {
  if (!isJsonObject(value) || value.kind !== "exited" || "how" in value) return value;
  const [first = ""] = String(value.message).split("\n");
  const how = /(?:exited with status|was \w+ by) \w+/.exec(first)?.[0];
  const uncaught = /unexpectedly, after an .*?: (.*)/.exec(first)?.[1];
  return { ...value, ...(how && { how }), ...(uncaught && { uncaught }) };
}
