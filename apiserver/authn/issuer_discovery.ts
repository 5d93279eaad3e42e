import { methodNotAllowed } from "../../api/status.ts";
import { utf8 } from "../../base/bytes.ts";
import type { Exchange } from "../exchange.ts";
import type { ServiceAccountTokenIssuer } from "./service_account_tokens.ts";
import type { ServerConfig } from "../config.ts";
import { respondBytes } from "../respond.ts";

type Deps = { readonly tokens: ServiceAccountTokenIssuer; readonly config: ServerConfig };

const configurationPath = "/.well-known/openid-configuration";
const keysPath = "/openid/v1/jwks";

export function isIssuerDiscovery(path: string): boolean {
  return path === configurationPath || path === keysPath;
}

/** Serves OIDC discovery and the JWKS, so that other systems can verify ServiceAccount tokens (KEP-1393). */
export async function handleIssuerDiscovery(registry: Deps, exchange: Exchange): Promise<Response> {
  const { request, url } = exchange;
  if (request.method !== "GET" && request.method !== "HEAD") {
    throw methodNotAllowed({ group: "", resource: "" }, request.method.toLowerCase());
  }
  const keys = await registry.tokens.publicKeys();
  const { address, port } = registry.config.advertise;
  const [type, document] = url.pathname === keysPath ? ["application/jwk-set+json", { keys }] as const : [
    "application/json",
    {
      issuer: registry.tokens.issuer,
      jwks_uri: `https://${address}:${port}${keysPath}`,
      response_types_supported: ["id_token"],
      subject_types_supported: ["public"],
      id_token_signing_alg_values_supported: [...new Set(keys.map(({ alg }) => alg))],
    },
  ] as const;
  const response = respondBytes(200, type, utf8(JSON.stringify(document)));
  response.headers.set("cache-control", "public, max-age=3600");
  return response;
}
