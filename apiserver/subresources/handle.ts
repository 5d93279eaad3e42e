import { getPath, text } from "../../api/json_value.ts";
import { pods } from "../../api/resources.ts";
import { badRequest, notFound } from "../../api/status.ts";
import { invariant } from "../../base/assert.ts";
import { admitConnect } from "../admission/unstored.ts";
import { attributesOf } from "../authz/attributes.ts";
import { decideWhenLoaded, forbiddenError } from "../authz/loaded.ts";
import type { PodTimer } from "../pod_timer.ts";
import type { ServerConfig, ServerDeps } from "../config.ts";
import type { Exchange } from "../exchange.ts";
import { streamOverWebSocket } from "../over_web_socket.ts";
import type { ReadDeps, WriteContext } from "../registry/context.ts";
import type { LongRunningDeps } from "../long_running.ts";
import type { ServiceAccountTokenIssuer } from "../authn/service_account_tokens.ts";
import { keyOf, readCurrent } from "../registry/write.ts";
import type { ApplyDeps } from "../registry/writing.ts";
import type { ResourceRequest } from "../request_info.ts";
import { auditAnnotator } from "../resource_handler.ts";
import { handleBinding } from "./binding.ts";
import { handleEviction } from "./eviction.ts";
import { handleExecOrAttach } from "./exec.ts";
import { handleProxy } from "./proxy.ts";
import { handleLog } from "./log.ts";
import { handleScale } from "./scale.ts";
import { handleToken } from "./token.ts";
import { findKubelet, kubeletClient } from "./kubelet.ts";
import { canProxyUpgrade, proxyUpgrade } from "./upgrade.ts";

export type SubresourceDeps = ApplyDeps & ReadDeps & LongRunningDeps & {
  readonly tokens: ServiceAccountTokenIssuer;
  readonly config: ServerConfig;
  readonly podTimer: PodTimer;
};

export function isSameKindSubresource(subresource: string): boolean {
  return views.has(subresource);
}

const views: ReadonlySet<string> = new Set(["approval", "ephemeralcontainers", "finalize", "resize", "status"]);

/** Handles the subresources that have their own kind, and the streaming ones. */
export async function handleSubresource(
  registry: SubresourceDeps,
  deps: ServerDeps,
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  switch (request.subresource) {
    case "binding":
      return await handleBinding(registry, exchange, request);
    case "eviction":
      return await handleEviction(registry, exchange, request);
    case "scale":
      return await handleScale(registry, exchange, request);
    case "token":
      return await handleToken(registry, exchange, request);
    case "log":
      return streamOverWebSocket(exchange, await handleLog(registry, deps, request), "bytes");
    case "proxy":
      await admitConnect(registry.admission, request, connectContext(exchange));
      return await handleProxy(registry, deps, exchange, request);
    case "portforward":
      return await handlePortForward(registry, deps, exchange, request);
    case "exec":
    case "attach":
      await admitStream(registry, exchange, request);
      return await handleExecOrAttach(registry, deps, exchange, request);
  }
  invariant(false, `sub-resource ${request.subresource} is listed and not handled`);
}

/** Admits an exec, attach or port forward. A WebSocket begins with a GET, which `get` alone must not be enough for. */
async function admitStream(registry: SubresourceDeps, exchange: Exchange, request: ResourceRequest): Promise<void> {
  await admitConnect(registry.admission, request, connectContext(exchange));
  if (request.verb === "create" || !registry.features.has("AuthorizePodWebsocketUpgradeCreatePermission")) return;
  const attributes = { ...attributesOf(request), verb: "create" };
  const { allowed, reason } = await decideWhenLoaded(registry.authorizer, exchange.user, attributes);
  if (!allowed) throw forbiddenError(exchange.user, attributes, reason);
}

/** A CONNECT request has no write options: a proxied query belongs to the backend. */
function connectContext(exchange: Exchange): WriteContext {
  return { user: exchange.user, dryRun: false, warnings: exchange.warnings, ...auditAnnotator(exchange) };
}

/** Handles port-forward by proxying the upgraded connection to the kubelet, regardless of protocol. */
async function handlePortForward(
  registry: SubresourceDeps,
  deps: ServerDeps,
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  const { namespace, name } = request;
  const ports = portsOf(request.query);
  await admitStream(registry, exchange, request);
  const { object: pod } = await readCurrent(registry, keyOf(registry.strategy(pods), namespace, name));
  if (pod === null) throw notFound(pods, name);
  const node = text(getPath(pod, "spec", "nodeName"));
  if (node === "") throw badRequest(`pod ${name} does not have a host assigned`);
  const kubelet = await findKubelet(registry, node);
  const client = kubeletClient(deps);
  if (!canProxyUpgrade(exchange, client)) throw badRequest("Upgrade request required");
  const path = ["portForward", namespace, name].map(encodeURIComponent).join("/");
  const names = ports === "" ? [] : kubelet.needsApiNames ? ["port", "ports"] : ["port"];
  const url = `https://${kubelet.address}/${path}?${new URLSearchParams(names.map((it) => [it, ports]))}`;
  return await proxyUpgrade(registry, exchange, client, url);
}

/** Validates the `ports` parameters and joins them with commas. @throws ApiError 400 */
function portsOf(query: URLSearchParams): string {
  const ports = query.getAll("ports").flatMap((it) => it.split(","));
  for (const port of ports) {
    if (/^\d+$/.test(port) && Number(port) < 65_536) continue;
    const why = /^\d+$/.test(port) ? "value out of range" : "invalid syntax";
    throw badRequest(`cannot convert to []int32: strconv.ParseUint: parsing ${JSON.stringify(port)}: ${why}`);
  }
  return ports.join(",");
}
