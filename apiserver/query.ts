/** Query parameters, read as upstream's parameter codec reads them. */
import { quote } from "../api/go_text.ts";
import { badRequest } from "../api/status.ts";

/** Parses a boolean parameter. Any value except `0` and `false` is true, including the empty string. */
export function parseBooleanParameter(text: string | null): boolean {
  return text !== null && text !== "0" && text.toLowerCase() !== "false";
}

/** Parses an int64 parameter, or returns undefined if it is absent. @throws ApiError 400 */
export function integerParameter(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (text === null) return undefined;
  const isNumber = /^[+-]?\d+$/.test(text);
  if (isNumber && BigInt.asIntN(64, BigInt(text)) === BigInt(text)) return Number(text);
  throw badRequest(`strconv.ParseInt: parsing ${quote(text)}: ${isNumber ? "value out of range" : "invalid syntax"}`);
}

/** Returns Go's strconv.ParseUint error for a resourceVersion, or null if it is empty or a valid uint64. */
export function uint64ParseError(text: string): string | null {
  const isNumber = /^\d*$/.test(text);
  if (isNumber && (text.length < 20 || BigInt(text) < 2n ** 64n)) return null;
  return `strconv.ParseUint: parsing ${quote(text)}: ${isNumber ? "value out of range" : "invalid syntax"}`;
}

/** @throws ApiError 400 when `timeout` is no Go duration */
export function checkTimeout(query: URLSearchParams): void {
  const text = query.get("timeout") ?? "";
  if (text === "" || /^[+-]?(0|((\d+(\.\d*)?|\.\d+)(ns|us|µs|μs|ms|s|m|h))+)$/.test(text)) return;
  const why = /\d$/.test(text) ? "missing unit in duration" : "invalid duration";
  throw badRequest(`invalid timeout specified in the request URL - time: ${why} ${quote(text)}`);
}
