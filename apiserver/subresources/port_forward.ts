import { badRequest, notFound } from "../../api/status.ts";
import { pods } from "../../api/resources.ts";
import type { ServerDeps } from "../config.ts";
import { dig, text } from "../../api/json_value.ts";
import type { Exchange } from "../exchange.ts";
import type { ObjectDeps } from "../registry/context.ts";
import type { LongRunning } from "../long_running.ts";
import { keyOf, readCurrent } from "../registry/write.ts";
import type { ResourceRequest } from "../request_info.ts";
import { findKubelet, kubeletClient } from "./kubelet.ts";
import { canPassUpgrade, passUpgrade } from "./upgrade.ts";

/** Handles port-forward by proxying the upgraded connection to the kubelet, regardless of protocol. */
export async function handlePortForward(
  registry: ObjectDeps & LongRunning,
  deps: ServerDeps,
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  const { namespace, name } = request;
  const ports = portsOf(request.query);
  const { object: pod } = await readCurrent(registry, keyOf(registry.strategy(pods), namespace, name));
  if (pod === null) throw notFound(pods, name);
  const node = text(dig(pod, "spec", "nodeName"));
  if (node === "") throw badRequest(`pod ${name} does not have a host assigned`);
  const kubelet = await findKubelet(registry, node);
  const client = kubeletClient(deps);
  if (!canPassUpgrade(exchange, client)) throw badRequest("Upgrade request required");
  const path = ["portForward", namespace, name].map(encodeURIComponent).join("/");
  const names = ports === "" ? [] : kubelet.needsApiNames ? ["port", "ports"] : ["port"];
  const url = `https://${kubelet.address}/${path}?${new URLSearchParams(names.map((it) => [it, ports]))}`;
  return await passUpgrade(registry, exchange, client, url);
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
