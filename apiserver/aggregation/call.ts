import { readUpTo } from "../../platform/async/mod.ts";
import { decodeBase64 } from "../../base/base64.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import type { CallHttps, Timers, UpgradeHttps, UpgradeResponse } from "../../platform/mod.ts";
import { encodeUtf8Header, escapeKey } from "../authn/header_text.ts";
import type { User } from "../authn/user.ts";
import { limits } from "../limits.ts";
import type { ServerConfig } from "../config.ts";
import { pickServiceEndpoint, type ServiceLookup } from "../service_address.ts";
import type { RemoteSpec } from "./remote.ts";

export interface RemoteCallDeps extends ServiceLookup {
  /** If undefined, extension apiservers cannot be called. */
  readonly callHttps: CallHttps | undefined;
  readonly upgradeHttps: UpgradeHttps | undefined;
  readonly config: Pick<ServerConfig, "frontProxy" | "simulatedCidr">;
  readonly timers: Timers;
}

/** The Service has no endpoint, or this server lacks the HTTPS client or front proxy identity to call it. */
export class NoEndpointError extends Error {
  override readonly name = "NoEndpointError";
}

export type HeaderLines = readonly (readonly [name: string, value: string])[];

export interface RemoteUpgrade {
  readonly method: string;
  /** The path, including the query string. */
  readonly path: string;
  readonly headers: HeaderLines;
  readonly signal: AbortSignal;
}

export interface RemoteCall extends RemoteUpgrade {
  readonly body: Uint8Array | null;
  /** Skips verification of the server certificate. Never set it for a user's request. */
  readonly unverified?: boolean;
}

/** Calls an endpoint as the front proxy, verifying the Service's DNS name. @throws NoEndpointError, network errors */
export async function callRemote(registry: RemoteCallDeps, spec: RemoteSpec, call: RemoteCall): Promise<Response> {
  const { callHttps } = registry;
  if (callHttps === undefined) throw new NoEndpointError("this server reaches no other");
  const target = targetOf(registry, spec, call);
  return await callHttps({ ...target, body: call.body, insecure: call.unverified === true || target.insecure });
}

/** Like `callRemote`, but for a protocol upgrade request. */
export async function upgradeRemote(
  registry: RemoteCallDeps,
  spec: RemoteSpec,
  call: RemoteUpgrade,
): Promise<UpgradeResponse> {
  const { upgradeHttps } = registry;
  if (upgradeHttps === undefined) throw new NoEndpointError("this server upgrades no connection to another");
  return await upgradeHttps(targetOf(registry, spec, call));
}

function targetOf(registry: RemoteCallDeps, spec: RemoteSpec, call: RemoteUpgrade) {
  const { frontProxy } = registry.config;
  if (frontProxy === undefined) throw new NoEndpointError("this server has no front proxy");
  const { name = "", namespace = "", port = 443 } = spec.service;
  const via = pickServiceEndpoint(registry, { name, namespace, port });
  if (via === null) throw new NoEndpointError(`no endpoints available for service ${JSON.stringify(name)}`);
  const ca = spec.caBundle === undefined ? undefined : decodeBase64(spec.caBundle);
  return {
    url: `https://${name}.${namespace}.svc:${port}${call.path}`,
    method: call.method,
    headers: call.headers,
    via,
    identity: frontProxy,
    insecure: spec.insecureSkipTLSVerify === true,
    signal: call.signal,
    ...(ca === undefined ? {} : { ca: fromUtf8(ca) }),
  };
}

/** Puts the user's identity into the headers that only a front proxy may set. */
export function identityHeaders(user: Pick<User, "name" | "uid" | "groups" | "extra">): HeaderLines {
  return [
    ["x-remote-user", encodeUtf8Header(user.name)],
    ...(user.uid === "" ? [] : [["x-remote-uid", encodeUtf8Header(user.uid)] as const]),
    ...user.groups.map((group) => ["x-remote-group", encodeUtf8Header(group)] as const),
    ...Object.entries(user.extra ?? {}).flatMap(([key, values]) =>
      values.map((value) => [`x-remote-extra-${escapeKey(key)}`, encodeUtf8Header(value)] as const)
    ),
  ];
}

/** Parses a response body as JSON. @throws Error if it is too large, SyntaxError if it is invalid */
export async function readJson(response: Response): Promise<unknown> {
  const body = await readUpTo(response.body, limits.remoteDocumentBytes);
  if (body === null) throw new Error("the response is too large");
  return JSON.parse(new TextDecoder().decode(body));
}
