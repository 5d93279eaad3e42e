/** Describes responses that come from something other than an apiserver, such as a gateway's login page. */
import { TransportError } from "./errors.ts";
import * as limits from "./limits.ts";

export function isPage({ headers }: Response): boolean {
  return headers.get("content-type")?.startsWith("text/html") ?? false;
}

/** Returns a page's title or the start of a text, in one line without control characters. */
export function quoteOf(response: Response, body: Uint8Array): string {
  const start = new TextDecoder().decode(body.subarray(0, 16 * limits.maxQuotedCharacters));
  const isHtml = isPage(response) || start.trimStart().startsWith("<");
  const text = isHtml ? /<title[^<>]*>([^<]*)/i.exec(start)?.[1] ?? "" : start;
  return text.replace(/[\p{C}\s]+/gu, " ").trim().slice(0, limits.maxQuotedCharacters);
}

/** Returns the error for a successful response without the API's answer. @param request its method and path */
export function foreignResponseError(request: string, response: Response, body: Uint8Array): TransportError {
  const location = response.headers.get("content-location");
  const redirect = location === null ? "" : `was redirected to ${location} and `;
  // Only a page is quoted, because a broken response of the API may hold a Secret.
  const title = isPage(response) ? quoteOf(response, body) : "";
  const what = isPage(response)
    ? `an HTML page${title && ` titled "${title}"`}, perhaps a gateway's login,`
    : `${body.length} bytes of ${response.headers.get("content-type") ?? "no stated type"}`;
  const outcome = request.startsWith("GET ") ? "notSent" : "unknown";
  return new TransportError(outcome, `${request} ${redirect}returned ${what} instead of the Kubernetes API's JSON`);
}
