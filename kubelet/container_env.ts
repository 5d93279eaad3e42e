import { fromUtf8 } from "../base/bytes.ts";
import type { KubeObject } from "../api/meta.ts";
import type { ConfigMap, Pod, Secret } from "../api/gen/types.ts";
import { allContainers } from "../api/pods.ts";
import { configMaps, type ResourceInfo, secrets } from "../api/resources.ts";
import { errorMessage } from "../base/errors.ts";
import { raceTimeout } from "../platform/async/mod.ts";
import { buildEnv, envReferences } from "./core/env.ts";
import { resourceFieldText } from "./core/resources.ts";
import * as limits from "./limits.ts";
import type { NodeContext, StartRequest } from "./node_context.ts";
import { getOrNull } from "./volumes/sources.ts";

type EnvRequest = Pick<StartRequest, "pod" | "envSources">;

export type EnvironmentResult =
  | { readonly ok: true; readonly env: Readonly<Record<string, string>> }
  | { readonly ok: false; readonly message: string };

/** Resolves a container's environment variables. Failures are returned as a message, never thrown. */
export async function resolveEnvironment(node: NodeContext, request: StartRequest): Promise<EnvironmentResult> {
  const { pod, container, podIP } = request;
  const namespace = pod.metadata?.namespace;
  const references = envReferences(container);
  const configData = new Map<string, Record<string, string>>();
  const secretData = new Map<string, Record<string, string>>();
  const timeoutMs = request.attempt === 0 ? limits.firstStartRefreshMs : limits.restartRefreshMs;
  const readAll = (info: ResourceInfo, names: Iterable<string>) =>
    Promise.all(
      Array.from(names, async (name) => [name, await readData(node, request, info, name, timeoutMs)] as const),
    );
  try {
    const [maps, encoded] = await Promise.all([
      readAll(configMaps, references.configMaps),
      readAll(secrets, references.secrets),
    ]);
    for (const [name, data] of maps) if (data !== null) configData.set(name, data);
    for (const [name, data] of encoded) {
      if (data === null) continue;
      const texts = Object.entries(data).map(([key, text]) => [key, fromUtf8(Uint8Array.fromBase64(text))]);
      secretData.set(name, Object.fromEntries(texts));
    }
  } catch (error) {
    return { ok: false, message: errorMessage(error) };
  }
  const result = buildEnv(pod, container, {
    configMaps: configData,
    secrets: secretData,
    services: node.services(pod),
    podIP,
    hostIP: node.hostIP,
    nodeName: node.nodeName,
    resource: (of, resource, divisor) => resourceFieldText(of, resource, divisor, node.allocatable),
  });
  if (!result.ok || node.runtime.isolates || node.runtime.model !== undefined) return result;
  // A plain process has no network namespace or hostname of its own, so these variables tell it where to listen.
  const identityEnv = {
    POD_IP: podIP,
    POD_NAME: pod.metadata?.name ?? "",
    POD_NAMESPACE: namespace ?? "",
    NODE_NAME: node.nodeName,
    HOSTNAME: hostnameOf(pod, node),
  };
  return { ok: true, env: { ...identityEnv, ...result.env } };
}

/**
 * Reads the objects that a pod's variables refer to ahead of the starts that need them, which may come while the API
 * server is away. It never rejects, since each start reads them again.
 */
export async function readEnvSources(node: NodeContext, request: EnvRequest): Promise<void> {
  const references = allContainers(request.pod.spec).map(envReferences);
  for (const [info, field] of [[configMaps, "configMaps"], [secrets, "secrets"]] as const) {
    for (const name of new Set(references.flatMap((each) => [...each[field]]))) {
      await readData(node, request, info, name).catch(() => {});
    }
  }
}

/**
 * Returns the data of a ConfigMap or Secret, or null if it does not exist. If the API server does not answer, it returns
 * what the pod read before, as the cache of Kubernetes's kubelet does.
 */
async function readData(
  { client, timers }: NodeContext,
  { pod, envSources }: EnvRequest,
  info: ResourceInfo,
  name: string,
  timeoutMs: number = limits.restartRefreshMs,
): Promise<Record<string, string> | null> {
  const key = `${info.resource}/${name}`;
  const before = envSources.get(key);
  const fresh = getOrNull(() => client.get<(ConfigMap | Secret) & KubeObject>(info, name, pod.metadata?.namespace))
    .then((object) => {
      const data = object === null ? null : object.data ?? {};
      envSources.set(key, data);
      return data;
    });
  return before === undefined ? fresh : await raceTimeout(timers, timeoutMs, fresh.catch(() => before), () => before);
}

export function hostnameOf(pod: Readonly<Pod>, node: Pick<NodeContext, "nodeName">): string {
  if (pod.spec?.hostNetwork === true) return node.nodeName;
  return (pod.spec?.hostname ?? pod.metadata?.name ?? "").slice(0, 63);
}
