import { errorMessage } from "../../base/errors.ts";
import type { APIServiceCondition, EndpointSlice, Service } from "../../api/gen/types.ts";
import { endpointSlices, services } from "../../api/resources.ts";
import { abortAfter } from "../../platform/async/mod.ts";
import { limits } from "../limits.ts";
import type { RemoteCallDeps } from "./call.ts";
import { parseCached } from "../watchcache/cached.ts";
import { callRemote, identityHeaders } from "./call.ts";
import type { RemoteSpec } from "./remote.ts";

export type AvailableCondition = Required<Pick<APIServiceCondition, "status" | "reason" | "message">>;

/**
 * Computes a remote APIService's Available condition from its Service, endpoints and discovery response.
 * @see kube-aggregator pkg/controllers/status/remote
 */
export async function checkAvailability(
  registry: RemoteCallDeps,
  spec: RemoteSpec,
  stopping: AbortSignal,
): Promise<AvailableCondition> {
  const missing = checkService(registry, spec);
  if (missing !== null) return { status: "False", ...missing };
  const message = await checkDiscovery(registry, spec, stopping);
  return message === null
    ? { status: "True", reason: "Passed", message: "all checks passed" }
    : { status: "False", reason: "FailedDiscoveryCheck", message };
}

function checkService(
  registry: RemoteCallDeps,
  spec: RemoteSpec,
): Pick<AvailableCondition, "reason" | "message"> | null {
  const { name = "", namespace = "", port: wanted = 443 } = spec.service;
  const where = `service/${name} in ${JSON.stringify(namespace)}`;
  const cached = registry.strategy(services).cache.get(namespace, name);
  if (cached === undefined) return { reason: "ServiceNotFound", message: `${where} is not present` };
  const service = parseCached<Service>(cached);
  if ((service.spec?.type ?? "ClusterIP") !== "ClusterIP") return null;
  const port = service.spec?.ports?.find((it) => it.port === wanted);
  if (port === undefined) {
    return { reason: "ServicePortError", message: `${where} is not listening on port ${wanted}` };
  }
  const slices = registry.strategy(endpointSlices).cache.list(namespace)
    .filter(({ labels }) => labels["kubernetes.io/service-name"] === name)
    .map((it) => parseCached<EndpointSlice>(it));
  if (slices.length === 0) {
    return { reason: "EndpointsNotFound", message: `cannot find endpointslices for ${where}` };
  }
  const portName = port.name ?? "";
  const active = slices.some(({ endpoints, ports }) =>
    (endpoints ?? []).some(({ conditions }) => conditions?.ready !== false) &&
    (ports ?? []).some((it) => (it.name ?? "") === portName && it.port !== undefined)
  );
  if (active) return null;
  const message = `endpointslices for ${where} have no addresses with port name ${JSON.stringify(portName)}`;
  return { reason: "MissingEndpoints", message };
}

const aggregatorUser = { name: "system:kube-aggregator", uid: "", groups: ["system:masters"] };

/** Returns null if discovery succeeds, or else the failure message. Retries may reach other endpoints. */
async function checkDiscovery(
  registry: RemoteCallDeps,
  spec: RemoteSpec,
  stopping: AbortSignal,
): Promise<string | null> {
  const { group = "", version = "", service } = spec;
  const path = `/apis/${group}/${version}`;
  const url = `https://${service.name ?? ""}.${service.namespace ?? ""}.svc:${service.port ?? 443}${path}`;
  let failure = "";
  for (let attempt = 0; attempt < limits.availabilityAttempts && !stopping.aborted; attempt++) {
    const headers = [["accept", "application/json"] as const, ...identityHeaders(aggregatorUser)];
    using deadline = abortAfter(registry.timers, limits.remoteCallMs);
    try {
      const signal = AbortSignal.any([deadline.signal, stopping]);
      const call = { method: "GET", path, headers, body: null, signal, unverified: true };
      const response = await callRemote(registry, spec, call);
      await response.body?.cancel();
      if (response.status >= 200 && response.status < 300) return null;
      failure = `bad status from ${url}: ${response.status}`;
    } catch (error) {
      failure = `Get ${JSON.stringify(url)}: ${errorMessage(error)}`;
    }
  }
  return `failing or missing response from ${url}: ${failure}`;
}
