import { limits } from "../limits.ts";
import type { Exchange, Handler } from "../exchange.ts";

/** Every answer names its request and may not be cached, unless the handler said otherwise. */
export async function addAuditId(exchange: Exchange, next: Handler): Promise<Response> {
  const response = await next(exchange);
  // The answer to an upgrade is the platform's own and takes no more headers.
  if (response.status === 101) return response;
  response.headers.set("audit-id", exchange.auditId);
  if (exchange.flow !== undefined) {
    response.headers.set("x-kubernetes-pf-flowschema-uid", exchange.flow.schemaUid);
    response.headers.set("x-kubernetes-pf-prioritylevel-uid", exchange.flow.levelUid);
  }
  if (!response.headers.has("cache-control")) response.headers.set("cache-control", "no-cache, private");
  // Once each: an update that met another's tries again, and finds the same.
  for (const warning of truncated([...new Set(exchange.warnings)])) {
    response.headers.append("warning", `299 - ${quoted(warning)}`);
  }
  return response;
}

/** RFC 7230 quoted-string; what is not printable ASCII cannot be in a header. */
function quoted(text: string): string {
  return `"${text.replace(/["\\]/g, "\\$&").replace(/[^\x20-\x7e]/g, "?")}"`;
}

/** As upstream: clients refuse a response whose headers are too long. */
function truncated(warnings: readonly string[]): readonly string[] {
  const { warningsLength: totalMax, truncatedWarningLength: eachMax } = limits;
  if (warnings.reduce((sum, warning) => sum + warning.length, 0) <= totalMax) return warnings;
  const kept: string[] = [];
  for (let total = 0; total < totalMax && kept.length < warnings.length; total += kept.at(-1)?.length ?? 0) {
    kept.push((warnings[kept.length] ?? "").slice(0, eachMax).toWellFormed());
  }
  return kept;
}
