/** The error of a request that a working system rejected because of its data, such as an item that is sold out. */
export const REJECTED = "rejected";
/** The error of a request that the system definitely could not serve. */
export const UNAVAILABLE = "unavailable";

/** Timeout, Misdirected Request, Locked, Failed Dependency, Too Early, Too Many Requests, and nginx's timeout. */
const TRY_LATER_STATUSES = [408, 421, 423, 424, 425, 429, 499];
/** These can be the right response, or the sign of sessions that were lost for good. */
const ACCESS_STATUSES = [401, 403, 407];

/** Whether a failed request with this HTTP status was served. Undefined if the status does not say. */
export function isServedStatus(status: number): boolean | undefined {
  if (status >= 500 || TRY_LATER_STATUSES.includes(status)) return false;
  return status < 400 || ACCESS_STATUSES.includes(status) ? undefined : true;
}
