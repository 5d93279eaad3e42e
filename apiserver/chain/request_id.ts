import { encodeUtf8Header } from "../authn/header_text.ts";
import { limits } from "../limits.ts";
import type { Exchange, Handler } from "../exchange.ts";

/** Adds the Audit-Id, flow control and Warning headers, and a default Cache-Control, to each response. */
export async function addResponseHeaders(exchange: Exchange, next: Handler): Promise<Response> {
  const response = await next(exchange);
  // The headers of an upgrade response are immutable.
  if (response.status === 101) return response;
  response.headers.set("audit-id", exchange.auditId);
  if (exchange.flow !== undefined) {
    response.headers.set("x-kubernetes-pf-flowschema-uid", exchange.flow.schemaUid);
    response.headers.set("x-kubernetes-pf-prioritylevel-uid", exchange.flow.levelUid);
  }
  if (!response.headers.has("cache-control")) response.headers.set("cache-control", "no-cache, private");
  for (const warning of warningHeaders(exchange)) response.headers.append("warning", warning);
  return response;
}

export function warningHeaders({ warnings }: Exchange): string[] {
  if (warnings.length === 0) return [];
  // An update that retries after a conflict repeats its warnings. As upstream, one with a control character is dropped.
  const valid = [...new Set(warnings)].filter((warning) => !/\p{Cc}/u.test(warning));
  return truncated(valid).map((warning) => `299 - ${quoted(warning)}`);
}

/** Formats an RFC 7230 quoted-string in UTF-8. */
function quoted(text: string): string {
  return `"${encodeUtf8Header(text.replace(/["\\]/g, "\\$&"))}"`;
}

/** Truncates warnings as upstream does, because clients reject responses with oversized headers. */
function truncated(warnings: readonly string[]): readonly string[] {
  const { warningsLength: totalMax, truncatedWarningLength: eachMax } = limits;
  if (warnings.reduce((sum, warning) => sum + warning.length, 0) <= totalMax) return warnings;
  const kept: string[] = [];
  for (let total = 0; total < totalMax && kept.length < warnings.length; total += kept.at(-1)?.length ?? 0) {
    kept.push((warnings[kept.length] ?? "").slice(0, eachMax).toWellFormed());
  }
  return kept;
}
