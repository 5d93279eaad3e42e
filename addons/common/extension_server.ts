import type { ConfigMap } from "../../api/gen/types.ts";
import { asStrings } from "../../api/json_value.ts";
import { configMaps } from "../../api/resources.ts";
import { errorFromBody } from "../../api/status.ts";
import { fromLatin1, fromUtf8 } from "../../base/bytes.ts";
import { type AccessAttributes, createDelegatedAuth, type DelegatedAuth, type RestClient } from "../../client/mod.ts";
import { headerLines } from "../../platform/header_lines.ts";
import type {
  Address,
  HttpHandler,
  HttpListener,
  KeyPair,
  PeerIdentity,
  Platform,
  RequestContext,
} from "../../platform/mod.ts";

/** Serves an add-on's own API, which clients reach through an APIService or directly at its pod. */

export interface ExtensionOptions {
  readonly address: Address;
  readonly serving: KeyPair;
}

export interface RequestAuth {
  readonly auth: DelegatedAuth;
  /** The common names of front proxies that may set identity headers. Empty allows any client of their CA. */
  readonly proxyNames: readonly string[];
}

/** Starts an HTTPS server that trusts the client CA and front proxy CA published by the API server. */
export async function serveExtension(
  { address, serving }: ExtensionOptions,
  handlerFor: (requestAuth: RequestAuth) => HttpHandler,
  deps: Pick<Platform, "clock" | "network" | "log"> & { readonly client: RestClient },
): Promise<HttpListener> {
  const { data = {} } = await deps.client.get<ConfigMap>(
    configMaps,
    "extension-apiserver-authentication",
    "kube-system",
  );
  const { "client-ca-file": ca, "requestheader-client-ca-file": proxyCa } = data;
  if (!ca || !proxyCa) throw new Error("The API server names no front proxy in extension-apiserver-authentication");
  return await deps.network.http.serve({
    address,
    tls: { ...serving, ca, proxyCa, clientCertificates: true },
    handler: handlerFor({
      auth: createDelegatedAuth({ anonymous: false }, deps),
      proxyNames: asStrings(JSON.parse(data["requestheader-allowed-names"] ?? "[]")),
    }),
  });
}

/** @param what the action, such as `get path "/x"` @throws ApiError if the caller is not allowed */
export async function requireAccess(
  { auth, proxyNames }: RequestAuth,
  { request, context }: { readonly request: Request; readonly context: RequestContext },
  attributes: AccessAttributes,
  what: string,
): Promise<void> {
  const access = await auth.check({ request, peer: callerOf(request, context, proxyNames) }, attributes, what);
  if (!access.allowed) throw errorFromBody(access.status, access.message);
}

function callerOf(
  request: Request,
  { peer, proxyPeer }: RequestContext,
  names: readonly string[],
): PeerIdentity | null {
  if (!proxyPeer || (names.length > 0 && !names.includes(proxyPeer.commonName))) return peer;
  const lines = headerLines(request.headers) ?? [];
  const headerValues = (header: string) =>
    lines.filter(([name]) => name.toLowerCase() === header).map(([, value]) => fromUtf8(fromLatin1(value)));
  const [user, another] = headerValues("x-remote-user");
  return !user || another !== undefined ? null : { commonName: user, organizations: headerValues("x-remote-group") };
}
