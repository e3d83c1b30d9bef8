import type { Json } from "../../../core/values/json.ts";
import { splitValue } from "../../formats/jepsen/operation-line.ts";
import { jsonIn } from "../json-entry.ts";

/** How programs, databases and spreadsheets write "no value". */
const NOTHING = /^(?:|null|NULL|nil|<nil>|\(nil\)|None|NA|N\/A|NaN|\\N)$/;
const LIKE_JSON = /^(?:["[{]|-?(?:0|[1-9]\d*)(?:\.\d+)?$)/;
const LIKE_EDN = /^(?:[:[{(]|#[{a-z])/;

/** A cell holds a JSON value, an EDN value or plain text. `007` and `1e5` are text, so that no two keys become one. */
export function valueOfCell(cell: string, file: string): Json {
  if (NOTHING.test(cell)) return null;
  if (/^(?:true|false)$/i.test(cell)) return cell.length === 4;
  if (LIKE_JSON.test(cell)) {
    const value = jsonIn(cell);
    if (!(value instanceof SyntaxError)) return value;
  }
  const found = LIKE_EDN.test(cell) ? splitValue(cell, file) : null;
  return found === null || found.error !== "" ? cell : found.value;
}

/** Says what a spreadsheet did to a cell, if the original value is lost or ambiguous. */
export function corruptionOf(cell: string): string | null {
  if (/^-?\d(?:[.,]\d+)?E\+\d\d$/.test(cell))
    return "a number that was rounded to scientific notation";
  if (/^#(?:N\/A|REF!|VALUE!|NAME\?|NUM!|DIV\/0!|#+)$/.test(cell)) return "a spreadsheet error";
  return null;
}

/** `1,500` or `1,5`: a spreadsheet formats a number in a cell of its own, and not the same number inside a list. */
export function isLocalNumber(cell: string): boolean {
  return /^-?\d+,\d+$|^-?\d{1,3}(?:[,.'\s]\d{3})+[.,]\d+$|^-?\d{1,3}(?:[,'\s]\d{3})+$/.test(cell);
}

/** `1,5`, and not `1,500`, in which the comma may separate thousands. */
export function hasDecimalComma(cell: string): boolean {
  return /^\d+,\d+$/.test(cell) && !/^[1-9]\d{0,2},\d{3}$/.test(cell);
}
