/** Words the requests of application traffic, and their failures. */
import { utf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import type { ApplicationTraffic } from "../experiment_file/types.ts";
import { requestErrors } from "../recording/rows.ts";

export function methodOf({ method, body }: ApplicationTraffic): string {
  return method ?? (body === undefined ? "GET" : "POST");
}

export function headersOf({ headers, body }: ApplicationTraffic, host: string): Record<string, string> {
  const length = body === undefined ? {} : { "content-length": `${utf8(body).length}` };
  return { host, "user-agent": "sauropod-experiment", accept: "*/*", ...headers, ...length };
}

/** Returns one of a few short texts, so that equal failures are counted together. */
export function describeFailure(error: unknown): string {
  const message = errorMessage(error) + (error instanceof Error && error.cause ? `: ${errorMessage(error.cause)}` : "");
  if (/no route|unreach/i.test(message)) return "no route to host";
  if (/reset|hang up|aborted|broken pipe/i.test(message)) return "connection closed";
  if (/refused|Cannot dial/i.test(message)) return requestErrors.refused;
  return /^Parse Error/i.test(message) ? "not an HTTP response" : message;
}
