import { standardIpText } from "../../api/lenient_ip.ts";
import type { KubeObject } from "../../api/meta.ts";
import { endpointSlices, nodes, pods, services } from "../../api/resources.ts";
import { ApiError, badRequest, failure, notFound } from "../../api/status.ts";
import { urlHost } from "../../base/ip.ts";
import type { HttpClient } from "../../platform/mod.ts";
import type { ServerDeps } from "../config.ts";
import { asRecord, asStrings, getPath, items, text } from "../../api/json_value.ts";
import { isSimulated, type ServiceLookup } from "../service_address.ts";
import { keyOf, readCurrent } from "../registry/write.ts";
import { parseCached } from "../watchcache/cached.ts";
import type { ResourceRequest } from "../request_info.ts";
import { findKubelet, kubeletClient } from "./kubelet.ts";

export interface Backend {
  /** The base URL, such as `http://127.0.1.4:8080`. */
  readonly base: string;
  readonly client: Pick<HttpClient, "fetch" | "upgrade">;
  /** Whether bodies arrive as they were sent. The standard `fetch` decompresses them. */
  readonly keepsEncoding?: boolean;
}

/** A parsed `[scheme:]name[:port]` path segment. */
interface Target {
  readonly scheme: "http" | "https";
  readonly name: string;
  /** The port number or name, or "" if omitted. */
  readonly port: string;
}

/** @throws ApiError 400 */
function parseTarget(segment: string, kind: string): Target {
  const parts = segment.split(":");
  const [a = "", b = "", c = ""] = parts;
  if (parts.length === 1) return { scheme: "http", name: a, port: "" };
  if (parts.length === 2) return { scheme: "http", name: a, port: b };
  if (parts.length === 3 && (a === "http" || a === "https" || a === "")) {
    return { scheme: a === "https" ? "https" : "http", name: b, port: c };
  }
  throw badRequest(`invalid ${kind} request ${JSON.stringify(segment)}`);
}

/** @throws ApiError 400, 404, 503 */
export async function findBackend(
  registry: ServiceLookup,
  deps: ServerDeps,
  request: ResourceRequest,
): Promise<Backend> {
  const target = parseTarget(request.name, request.info.singular);
  let at: string;
  if (request.info === nodes) {
    const { address } = await findKubelet(registry, target.name);
    at = target.port === "" ? address : address.replace(/:\d+$/, `:${numberOf(target.port)}`);
    // Only the kubelet's own port gets the apiserver's credentials.
    if (at === address) return { base: `https://${at}`, client: kubeletClient(deps) };
  } else at = await (request.info === pods ? podAddress : serviceAddress)(registry, request.namespace, target);
  if (deps.backends === undefined) throw unavailable("this apiserver has no connection to pods");
  const base = `${target.scheme}://${at}`;
  if (target.scheme === "http") return { base, client: deps.backends };
  return { base, client: unverifiedClient(deps), keepsEncoding: true };
}

/** A pod's address is in no certificate, so it is not verified, as in Kubernetes. No credentials are sent to it. */
function unverifiedClient({ callHttps, upgradeHttps }: ServerDeps): Backend["client"] {
  if (callHttps === undefined) throw unavailable("this apiserver has no HTTPS connection to pods");
  const callOf = (url: string, { method = "GET", headers, signal }: RequestInit) => ({
    url,
    method,
    headers: [...new Headers(headers)],
    signal: signal ?? new AbortController().signal,
    insecure: true,
  });
  return {
    async fetch(url, init = {}) {
      return await callHttps({ ...callOf(url, init), body: init.body ? await new Response(init.body).bytes() : null });
    },
    ...upgradeHttps && { upgrade: (url, options) => upgradeHttps(callOf(url, options)) },
  };
}

function unavailable(message: string): ApiError {
  return new ApiError(failure("ServiceUnavailable", message));
}

function numberOf(port: string): number {
  const number = Number(port);
  if (!/^\d{1,5}$/.test(port) || number < 1 || number > 65_535) {
    throw badRequest(`invalid port ${JSON.stringify(port)}`);
  }
  return number;
}

async function podAddress(registry: ServiceLookup, namespace: string, { name, port }: Target): Promise<string> {
  const { object: pod } = await readCurrent(registry, keyOf(registry.strategy(pods), namespace, name));
  if (pod === null) throw notFound(pods, name);
  const ip = standardIpText(text(getPath(pod, "status", "podIP")));
  if (ip === "") throw badRequest(`address not allowed`);
  if (isSimulated(registry, ip)) throw unavailable(`pod "${name}" is simulated: nothing answers at its address`);
  const number = port === "" ? firstPort(pod) : numberOf(port);
  const host = urlHost(ip);
  return number === null ? host : `${host}:${number}`;
}

function firstPort(pod: KubeObject): number | null {
  for (const container of items(getPath(pod, "spec", "containers"))) {
    for (const port of items(asRecord(container)["ports"])) {
      const number = asRecord(port)["containerPort"];
      if (typeof number === "number") return number;
    }
  }
  return null;
}

async function serviceAddress(registry: ServiceLookup, namespace: string, { name, port }: Target): Promise<string> {
  const { object: service } = await readCurrent(registry, keyOf(registry.strategy(services), namespace, name));
  if (service === null) throw notFound(services, name);
  const declared = items(getPath(service, "spec", "ports")).map(asRecord);
  const found = port === ""
    ? declared.length === 1 ? declared[0] : undefined
    : declared.find((each) => each["name"] === port || String(each["port"]) === port);
  if (found === undefined && /^\d+$/.test(port)) {
    throw unavailable(`no service port ${port} found for service "${name}"`);
  }
  const noEndpoints = () => unavailable(`no endpoints available for service "${name}${port === "" ? "" : `:${port}`}"`);
  if (found === undefined) throw noEndpoints();
  const portName = text(found["name"]);
  const addresses: string[] = [];
  for (const slice of registry.strategy(endpointSlices).cache.list(namespace)) {
    if (slice.labels["kubernetes.io/service-name"] !== name) continue;
    addresses.push(...readyAddresses(registry, parseCached(slice), portName));
  }
  const chosen = addresses[registry.random.int(Math.max(1, addresses.length))];
  if (chosen === undefined) throw noEndpoints();
  return chosen;
}

/** Returns `host:port` for each ready, non-simulated endpoint in an EndpointSlice. */
function readyAddresses(registry: ServiceLookup, slice: unknown, portName: string): string[] {
  const port = items(getPath(slice, "ports")).map(asRecord).find((each) => text(each["name"]) === portName)?.["port"];
  if (typeof port !== "number") return [];
  return items(getPath(slice, "endpoints")).flatMap((endpoint) => {
    if (getPath(endpoint, "conditions", "ready") === false) return [];
    return asStrings(getPath(endpoint, "addresses")).map(standardIpText).filter((ip) => !isSimulated(registry, ip))
      .map((ip) => `${urlHost(ip)}:${port}`);
  });
}
