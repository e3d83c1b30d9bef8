import { isServedStatus, REJECTED, UNAVAILABLE } from "../../core/history/served.ts";
import type { Json } from "../../core/values/json.ts";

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
