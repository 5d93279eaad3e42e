import type { Http, HttpClient } from "../../platform/mod.ts";

/**
 * Creates the client for an OIDC issuer. With a `ca` it behaves as Go's does: it trusts only that bundle, which may hold
 * the issuer's own certificate, and it always follows redirects.
 */
export function issuerClient(http: Http, ca: string | undefined): HttpClient {
  return http.client({ ...(ca === undefined ? {} : { tls: { ca }, overrides: {} }), http2: false });
}
