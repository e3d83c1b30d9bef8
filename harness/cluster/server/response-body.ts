import { isJsonObject, type Json, type JsonObject, membersOf } from "../../core/values/json.ts";

/** Flags that many services put into every response. True may only mean that the request was understood. */
const GENERAL_FLAGS = ["ok", "success"];
/** Flags that answer the request itself. */
const ANSWER_FLAGS = [
  "granted",
  "reserved",
  "booked",
  "swapped",
  "applied",
  "succeeded",
  "accepted",
  "queued",
];
/** Fields that answer in words. */
const STATUS_FIELDS = ["status", "state", "result", "outcome"];
const SUCCESS_WORDS = [
  ...GENERAL_FLAGS,
  ...ANSWER_FLAGS,
  "created",
  "updated",
  "confirmed",
  "done",
];
const CREATED = 201;

/**
 * What the body of a 2xx response says about a request that the service may refuse. `error` reports a problem, but not
 * whether the request took effect. A wrong `yes` or `no` causes a false alarm, so unfamiliar answers are `unclear`.
 */
export function answerIn(body: Json, status: number): "yes" | "no" | "error" | "unclear" {
  if (typeof body === "boolean") return body ? "yes" : "no";
  if (typeof body === "string") return body === "" || isSuccessWord(body) ? "yes" : "unclear";
  if (!isJsonObject(body)) return isEmpty(body) ? "unclear" : "yes";
  const fields = { ...body, ...membersOf(body.data), ...membersOf(body.result) };
  const flags = ANSWER_FLAGS.map((name) => fields[name]);
  if (flags.includes(true))
    return flags.includes(false) || reportsFailure(fields) ? "unclear" : "yes";
  if (flags.includes(false)) return "no";
  if (reportsFailure(fields)) return hasError(fields) ? "error" : "no";
  return mayRefuse(fields, status) ? "unclear" : "yes";
}

/** Whether a result only says that the request succeeded, as `"OK"` and `{ ok: true }` do. */
export function isAcknowledgment(result: unknown): boolean {
  if (result === null || result === undefined) return true;
  if (typeof result === "string") return result === "" || isSuccessWord(result);
  if (Object.prototype.toString.call(result) !== "[object Object]") return false;
  return Object.entries(result).every(([name, it]) =>
    GENERAL_FLAGS.includes(name)
      ? it === true
      : STATUS_FIELDS.includes(name) && typeof it === "string" && isSuccessWord(it),
  );
}

/** What the body of a successful delete says about the key: whether it existed, how many keys did, or nothing. */
export function foundIn(body: Json): Json {
  const { deleted, existed, found } = membersOf(body);
  const answer = found ?? existed;
  if (typeof answer === "boolean") return answer;
  // Many stores confirm the delete of a missing key too, so `true` does not say that the key existed.
  const result = deleted ?? body;
  return result === false || typeof result === "number" ? result : null;
}

/** Whether a body reports a failure, which some services do with the status 200. */
export function reportsFailure(body: Json | undefined): boolean {
  const fields = membersOf(body);
  return hasError(fields) || GENERAL_FLAGS.some((name) => fields[name] === false);
}

function hasError({ error, errors }: JsonObject): boolean {
  return !isEmpty(error) || !isEmpty(errors);
}

/** Whether fields without a known flag could be a refusal: `status: "full"`, `soldOut: true` or `seat: null`. */
function mayRefuse(fields: JsonObject, status: number): boolean {
  const hasOtherWords = (name: string) =>
    typeof fields[name] === "string" && !isSuccessWord(fields[name]);
  if (STATUS_FIELDS.some(hasOtherWords)) return true;
  if (status === CREATED) return false;
  const isConfirmed = GENERAL_FLAGS.some((name) => fields[name] === true);
  if (hasOtherWords("reason") || (hasOtherWords("message") && !isConfirmed)) return true;
  return Object.entries(fields).some(([name, value]) => {
    if ([...GENERAL_FLAGS, "error", "errors"].includes(name)) return false;
    // A count such as `updated: 0` can refuse, but `left: 0` grants the last unit.
    return typeof value === "boolean" || value === null || (value === 0 && isSuccessWord(name));
  });
}

function isSuccessWord(text: string): boolean {
  return SUCCESS_WORDS.includes(text.trim().toLowerCase());
}

function isEmpty(value: Json | undefined): boolean {
  return !value || (typeof value === "object" && Object.keys(value).length === 0);
}
