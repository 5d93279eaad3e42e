/** The request headers by which requests from other sites are recognized and refused. */

export interface RequestOrigin {
  readonly host: string;
  readonly origin: string | null;
}

/**
 * Returns the reason to reject a request, or null if it is allowed.
 * @param isLocal whether the server uses kubeconfig credentials. The host name is then checked too, to stop DNS
 * rebinding. The port is ignored because `ssh -L` changes it.
 */
export function rejectionReason({ host, origin }: RequestOrigin, isLocal: boolean): string | null {
  if (isLocal && !/^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/.test(host)) {
    return "The dashboard answers only as 127.0.0.1 or localhost";
  }
  const isSameOrigin = origin === null || origin === `http://${host}` || origin === `https://${host}`;
  return isSameOrigin ? null : "The dashboard answers only its own page";
}

/** Styles may be inline because the editor and the terminal write their own; they can fetch nothing. */
export const securityHeaders = {
  "content-security-policy": "default-src 'none'; script-src 'self'; connect-src 'self'; img-src 'self'; " +
    "style-src 'self' 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "same-origin",
  "x-content-type-options": "nosniff",
  "cache-control": "no-store",
} as const;
