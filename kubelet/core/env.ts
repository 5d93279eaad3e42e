import type { Container, EnvVar, Pod, Service } from "../../api/gen/types.ts";

/** The inputs of a container's environment. The maps hold decoded data by name and omit missing objects. */
export interface EnvSources {
  readonly configMaps: ReadonlyMap<string, Readonly<Record<string, string>>>;
  readonly secrets: ReadonlyMap<string, Readonly<Record<string, string>>>;
  /** The Services of the pod's namespace, and default/kubernetes. */
  readonly services: readonly Readonly<Service>[];
  readonly podIP: string;
  readonly hostIP: string;
  readonly nodeName: string;
  /** Returns a resource field such as `limits.cpu`, scaled by the divisor, or null if it cannot be resolved. */
  readonly resource: (container: Readonly<Container>, resource: string, divisor: string) => string | null;
}

export type EnvResult =
  | { readonly ok: true; readonly env: Record<string, string> }
  | { readonly ok: false; readonly message: string };

/** Returns the ConfigMaps and Secrets that the container's environment refers to, sorted. */
export function envReferences(container: Readonly<Container>): { configMaps: string[]; secrets: string[] } {
  const configMaps = new Set<string>();
  const secrets = new Set<string>();
  for (const { configMapRef, secretRef } of container.envFrom ?? []) {
    if (configMapRef?.name) configMaps.add(configMapRef.name);
    if (secretRef?.name) secrets.add(secretRef.name);
  }
  for (const { valueFrom } of container.env ?? []) {
    if (valueFrom?.configMapKeyRef?.name) configMaps.add(valueFrom.configMapKeyRef.name);
    if (valueFrom?.secretKeyRef?.name) secrets.add(valueFrom.secretKeyRef.name);
  }
  return { configMaps: [...configMaps].sort(), secrets: [...secrets].sort() };
}

/**
 * Builds a container's environment from Service variables, then envFrom, then env. Later entries override earlier ones
 * and may refer to them as `$(NAME)`.
 */
export function buildEnv(pod: Readonly<Pod>, container: Readonly<Container>, sources: EnvSources): EnvResult {
  const env: Record<string, string> = Object.create(null);
  Object.assign(env, serviceEnv(pod, sources.services));
  for (const { configMapRef, secretRef, prefix = "" } of container.envFrom ?? []) {
    const [kind, ref, known] = configMapRef !== undefined
      ? ["configmap", configMapRef, sources.configMaps] as const
      : ["secret", secretRef, sources.secrets] as const;
    if (ref?.name === undefined) continue;
    const data = known.get(ref.name);
    if (data === undefined) {
      if (ref.optional === true) continue;
      return { ok: false, message: `${kind} "${ref.name}" not found` };
    }
    for (const key of Object.keys(data).sort()) env[prefix + key] = data[key] ?? "";
  }
  for (const variable of container.env ?? []) {
    const value = valueOf(pod, container, variable, env, sources);
    if (value === undefined) continue;
    if (typeof value !== "string") return { ok: false, message: value.message };
    env[variable.name] = value;
  }
  return { ok: true, env };
}

function valueOf(
  pod: Readonly<Pod>,
  container: Readonly<Container>,
  variable: EnvVar,
  env: Readonly<Record<string, string>>,
  sources: EnvSources,
): string | undefined | { message: string } {
  const from = variable.valueFrom;
  if (from === undefined) return expand(variable.value ?? "", env);
  if (from.fieldRef !== undefined) {
    const value = downwardApiValue(pod, from.fieldRef.fieldPath, sources);
    return value ?? { message: `field label not supported: ${from.fieldRef.fieldPath}` };
  }
  if (from.resourceFieldRef !== undefined) {
    const { resource, divisor = "0" } = from.resourceFieldRef;
    return sources.resource(container, resource, divisor) ??
      { message: `unsupported container resource : ${resource}` };
  }
  const [kind, ref, known] = from.configMapKeyRef !== undefined
    ? ["configmap", from.configMapKeyRef, sources.configMaps] as const
    : ["secret", from.secretKeyRef, sources.secrets] as const;
  if (ref === undefined) return { message: `environment variable ${variable.name} has no source` };
  const data = known.get(ref.name ?? "");
  if (data === undefined) return ref.optional === true ? undefined : { message: `${kind} "${ref.name}" not found` };
  const value = Object.hasOwn(data, ref.key) ? data[ref.key] : undefined;
  if (value !== undefined) return value;
  if (ref.optional === true) return undefined;
  const named = kind === "configmap" ? "ConfigMap" : "Secret";
  return { message: `couldn't find key ${ref.key} in ${named} ${pod.metadata?.namespace}/${ref.name}` };
}

/** Returns a downward API field as text, or null if the path is unknown. */
export function downwardApiValue(
  pod: Readonly<Pod>,
  path: string,
  sources: Pick<EnvSources, "podIP" | "hostIP" | "nodeName">,
): string | null {
  const meta = pod.metadata ?? {};
  const subscript = /^metadata\.(annotations|labels)\['(.+)'\]$/.exec(path);
  if (subscript !== null) {
    const map = subscript[1] === "labels" ? meta.labels : meta.annotations;
    return map?.[subscript[2] ?? ""] ?? "";
  }
  switch (path) {
    case "metadata.name":
      return meta.name ?? "";
    case "metadata.namespace":
      return meta.namespace ?? "";
    case "metadata.uid":
      return meta.uid ?? "";
    case "metadata.labels":
      return mapText(meta.labels);
    case "metadata.annotations":
      return mapText(meta.annotations);
    case "spec.nodeName":
      return sources.nodeName;
    case "spec.serviceAccountName":
      return pod.spec?.serviceAccountName ?? "";
    case "status.hostIP":
    case "status.hostIPs":
      return sources.hostIP;
    case "status.podIP":
    case "status.podIPs":
      return sources.podIP;
    default:
      return null;
  }
}

/** Formats a map as sorted `key="value"` lines, as in downward API files. */
function mapText(map: Readonly<Record<string, string>> | undefined): string {
  return Object.keys(map ?? {}).sort().map((key) => `${key}=${JSON.stringify(map?.[key] ?? "")}`).join("\n");
}

/** Expands `$(NAME)` to its value and `$$` to `$`. Unknown names are left unchanged. */
export function expand(text: string, env: Readonly<Record<string, string>>): string {
  return text.replace(/\$(?:\$|\(([^)]*)\))/g, (match, name: string | undefined) => {
    if (name === undefined) return "$";
    return Object.hasOwn(env, name) ? env[name] ?? "" : match;
  });
}

/** Like {@linkcode expand}, but returns null if a name is unknown. */
export function expandVariablesStrictly(text: string, env: Readonly<Record<string, string>>): string | null {
  const names = [...text.matchAll(/\$(?:\$|\(([^)]*)\))/g)].flatMap(([, name]) => name === undefined ? [] : [name]);
  return names.every((name) => Object.hasOwn(env, name)) ? expand(text, env) : null;
}

/** Returns the Docker-links-style variables for the Services that are visible to a pod. */
function serviceEnv(pod: Readonly<Pod>, services: readonly Readonly<Service>[]): Record<string, string> {
  const env: Record<string, string> = {};
  const serviceLinksEnabled = pod.spec?.enableServiceLinks ?? true;
  const byName = [...services].sort((a, b) => (a.metadata?.name ?? "") < (b.metadata?.name ?? "") ? -1 : 1);
  for (const service of byName) {
    const { name = "", namespace } = service.metadata ?? {};
    const isApiServerService = name === "kubernetes" && namespace === "default";
    if (!isApiServerService && (!serviceLinksEnabled || namespace !== pod.metadata?.namespace)) continue;
    const ip = service.spec?.clusterIP ?? "";
    const ports = service.spec?.ports ?? [];
    const first = ports[0];
    if (ip === "" || ip === "None" || first === undefined) continue;
    const prefix = envName(name);
    env[`${prefix}_SERVICE_HOST`] = ip;
    env[`${prefix}_SERVICE_PORT`] = String(first.port);
    env[`${prefix}_PORT`] = `${(first.protocol ?? "TCP").toLowerCase()}://${ip}:${first.port}`;
    for (const port of ports) {
      if (port.name) env[`${prefix}_SERVICE_PORT_${envName(port.name)}`] = String(port.port);
      const protocol = port.protocol ?? "TCP";
      const link = `${prefix}_PORT_${port.port}_${protocol}`;
      env[link] = `${protocol.toLowerCase()}://${ip}:${port.port}`;
      env[`${link}_PROTO`] = protocol.toLowerCase();
      env[`${link}_PORT`] = String(port.port);
      env[`${link}_ADDR`] = ip;
    }
  }
  return env;
}

function envName(name: string): string {
  return name.replaceAll("-", "_").toUpperCase();
}
