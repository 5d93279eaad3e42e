import type { KubeObject } from "../../api/meta.ts";
import { nodes, pods } from "../../api/resources.ts";
import { ApiError, badRequest, failure, internalServerError, notFound, serviceUnavailable } from "../../api/status.ts";
import { joinHostPort } from "../../base/ip.ts";
import { abortAfter } from "../../platform/async/mod.ts";
import type { HttpClient, Timers } from "../../platform/mod.ts";
import { asRecord, asStrings, getPath, items, numberOrZero, text } from "../../api/json_value.ts";
import { limits } from "../limits.ts";
import type { ObjectDeps } from "../registry/context.ts";
import { keyOf, readCurrent } from "../registry/write.ts";

/** A pod's container and the kubelet that runs it. */
export interface ContainerLocation {
  readonly pod: KubeObject;
  readonly container: string;
  /** Null if the pod is not scheduled yet. */
  readonly kubelet: Kubelet | null;
}

export interface Kubelet {
  /** The host and port, such as `127.0.1.2:10250`. */
  readonly address: string;
  /** A kubelet of the previous release expects the API's names for streams and ports, so it gets both sets of names. */
  readonly needsApiNames: boolean;
}

export interface KubeletDeps {
  readonly kubelets?: HttpClient;
}

/** @throws ApiError 503 if this server has no kubelet client */
export function kubeletClient(deps: KubeletDeps): HttpClient {
  if (deps.kubelets === undefined) throw serviceUnavailable("this apiserver has no connection to kubelets");
  return deps.kubelets;
}

/** `asked` may be "" for a single-container pod. @throws ApiError 400, 404 */
export async function findContainer(
  registry: ObjectDeps,
  namespace: string,
  name: string,
  asked: string,
): Promise<ContainerLocation> {
  const strategy = registry.strategy(pods);
  const { object: pod } = await readCurrent(registry, keyOf(strategy, namespace, name));
  if (pod === null) throw notFound(pods, name);
  const container = chooseContainer(pod, name, asked);
  const node = text(getPath(pod, "spec", "nodeName"));
  return { pod, container, kubelet: node === "" ? null : await findKubelet(registry, node) };
}

function chooseContainer(pod: KubeObject, name: string, asked: string): string {
  const main = names(pod, "containers");
  const init = names(pod, "initContainers");
  if (asked !== "") {
    if ([...main, ...init, ...names(pod, "ephemeralContainers")].includes(asked)) return asked;
    throw badRequest(`container ${asked} is not valid for pod ${name}`);
  }
  const only = main[0];
  if (main.length === 1 && only !== undefined) return only;
  if (main.length === 0) throw badRequest(`a container name must be specified for pod ${name}`);
  const all = [...init, ...main, ...names(pod, "ephemeralContainers")];
  throw badRequest(`a container name must be specified for pod ${name}, choose one of: [${all.join(" ")}]`);
}

function names(pod: KubeObject, list: string): string[] {
  return asStrings(items(getPath(pod, "spec", list)).map((it) => asRecord(it)["name"]));
}

/** @throws ApiError 404, 500 */
export async function findKubelet(registry: ObjectDeps, node: string): Promise<Kubelet> {
  const strategy = registry.strategy(nodes);
  const { object } = await readCurrent(registry, keyOf(strategy, "", node));
  if (object === null) throw notFound(nodes, node);
  const addresses = items(getPath(object, "status", "addresses")).map(asRecord);
  const address = text(addresses.find((it) => it["type"] === "InternalIP")?.["address"]);
  const port = numberOrZero(getPath(object, "status", "daemonEndpoints", "kubeletEndpoint", "Port"));
  if (address === "" || port === 0) throw noAddress(node);
  return {
    address: joinHostPort(address, port),
    needsApiNames: getPath(object, "status", "nodeInfo", "kubeletVersion") === "v1.36.0",
  };
}

function noAddress(node: string): ApiError {
  return internalServerError(`no preferred addresses found; known addresses: [] (node "${node}")`);
}

export async function kubeletFailure(answer: Response): Promise<ApiError> {
  const bodyText = (await answer.text()).trim().slice(0, 4096);
  const text = bodyText === "" ? `the kubelet answered ${answer.status}` : bodyText;
  switch (answer.status) {
    case 400:
      return badRequest(text);
    case 404:
      return new ApiError(failure("NotFound", text));
    default:
      return internalServerError(text);
  }
}

/** Aborts a request to a kubelet whose response does not begin in time. Declare the result with `using`. */
export function kubeletDeadline(timers: Timers): ReturnType<typeof abortAfter> {
  const reason = () => new DOMException("the kubelet did not answer in time", "TimeoutError");
  return abortAfter(timers, limits.kubeletDialMs, reason);
}
