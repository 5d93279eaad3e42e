import type {
  Affinity,
  Container,
  ContainerPort,
  EphemeralContainer,
  ObjectMeta,
  Pod,
  PodSpec,
  PodTemplateSpec,
} from "../gen/types.ts";
import { quote } from "../go_text.ts";
import type { KubeObject } from "../meta.ts";
import { isDerivedProfile } from "../rules/pod_annotations.ts";
import { deprecatedAnnotationWarnings, fractionalByteWarnings, hostnameWarnings, isNewGeneration } from "./common.ts";
import {
  deprecatedLabelKeyWarnings,
  deprecatedNodeLabelWarnings,
  nodeSelectorWarnings,
  nodeTermWarnings,
} from "./node_labels.ts";
import { volumeWarnings } from "./pod_volumes.ts";
import { ipWarnings } from "../rules/ip_fields.ts";

const bytes = ["memory", "ephemeral-storage"];
const noSelector = "a null labelSelector results in matching no pod";
const seccomp = 'non-functional in v1.27+; use the "seccompProfile" field instead';

/** Warns about settings that are valid but probably mistakes. Like upstream, it is silent on updates. */
export function podWarnings(pod: Pod, old: Pod | null): string[] {
  if (old !== null) return [];
  return [...hostnameWarnings(pod, "the Pod's hostname"), ...specWarnings(pod.spec, pod.metadata, "")];
}

/** Like {@linkcode podWarnings}, for a pod template. @param path the template's path, such as `spec.template` */
export function templateWarnings(template: PodTemplateSpec | undefined, path: string): string[] {
  return specWarnings(template?.spec, template?.metadata, `${path}.`);
}

function specWarnings(
  spec: PodSpec | undefined,
  metadata: ObjectMeta | undefined,
  at: string,
): string[] {
  if (spec === undefined) return [];
  const path = `${at}spec`;
  const object = { metadata: metadata ?? {} };
  const annotations = `${at}metadata.annotations`;
  const containers = containersOf(spec, path);
  const oldAnnotation = (name: string, message: string) =>
    deprecatedAnnotationWarnings(object, { [name]: message }, annotations);
  return [
    ...deprecatedNodeLabelWarnings(
      Object.keys(spec.nodeSelector ?? {}),
      (key, message) => `${path}.nodeSelector[${key}]: ${message}`,
    ),
    ...nodeAffinity(spec.affinity, `${path}.affinity.nodeAffinity`),
    ...(spec.topologySpreadConstraints ?? []).flatMap(({ topologyKey, labelSelector }, i) => [
      ...deprecatedLabelKeyWarnings(topologyKey, `${path}.topologySpreadConstraints[${i}].topologyKey`),
      ...(labelSelector === undefined ? [`${path}.topologySpreadConstraints[${i}].labelSelector: ${noSelector}`] : []),
    ]),
    ...deprecatedAnnotationWarnings(object, {
      "scheduler.alpha.kubernetes.io/critical-pod":
        'non-functional in v1.16+; use the "priorityClassName" field instead',
      "security.alpha.kubernetes.io/sysctls": 'non-functional in v1.11+; use the "sysctls" field instead',
      "security.alpha.kubernetes.io/unsafe-sysctls": 'non-functional in v1.11+; use the "sysctls" field instead',
    }, annotations),
    ...volumeWarnings(spec.volumes ?? [], `${path}.volumes`),
    ...spec.dnsConfig?.nameservers?.flatMap((ip, i) => ipWarnings(ip, `${path}.dnsConfig.nameservers[${i}]`)) ?? [],
    ...spec.hostAliases?.flatMap(({ ip }, i) => ipWarnings(ip, `${path}.hostAliases[${i}].ip`)) ?? [],
    ...duplicateWarnings(
      spec.hostAliases,
      ({ ip }) => ip,
      (i, ip) => `${path}.hostAliases[${i}].ip: duplicate ip ${quote(ip)}`,
    ),
    ...duplicateWarnings(
      spec.imagePullSecrets,
      ({ name }) => name,
      (i, name) => `${path}.imagePullSecrets[${i}].name: duplicate name ${quote(name)}`,
    ),
    ...(spec.imagePullSecrets ?? []).flatMap(({ name = "" }, i) =>
      name === "" ? [`${path}.imagePullSecrets[${i}].name: invalid empty name ""`] : []
    ),
    ...fractionalByteWarnings(spec.overhead, bytes, `${path}.overhead`),
    ...(spec.securityContext?.seccompProfile === undefined
      ? oldAnnotation("seccomp.security.alpha.kubernetes.io/pod", seccomp)
      : []),
    ...containers.flatMap(({ container, path }) => {
      const { name, resources, securityContext } = container;
      const profile = securityContext?.appArmorProfile ?? spec.securityContext?.appArmorProfile;
      const isProfiled = profile !== undefined && !isDerivedProfile(profile);
      return [
        ...(securityContext?.seccompProfile === undefined
          ? oldAnnotation(`container.seccomp.security.alpha.kubernetes.io/${name}`, seccomp)
          : []),
        ...(!isProfiled
          ? oldAnnotation(
            `container.apparmor.security.beta.kubernetes.io/${name}`,
            'deprecated since v1.30; use the "appArmorProfile" field instead',
          )
          : []),
        ...fractionalByteWarnings(resources?.limits, bytes, `${path}.resources.limits`),
        ...fractionalByteWarnings(resources?.requests, bytes, `${path}.resources.requests`),
        ...shadowedEnvWarnings(container, path),
      ];
    }),
    ...portWarnings(containers),
    ...((spec.terminationGracePeriodSeconds ?? 0) < 0
      ? [`${path}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`]
      : []),
    ...podAffinity(spec.affinity, `${path}.affinity`),
  ];
}

interface ContainerAtPath {
  readonly container: Container | EphemeralContainer;
  readonly path: string;
}

function containersOf(spec: PodSpec, path: string): ContainerAtPath[] {
  const kinds = ["initContainers", "containers", "ephemeralContainers"] as const;
  return kinds.flatMap((kind) =>
    (spec[kind] ?? []).map((container, i) => ({ container, path: `${path}.${kind}[${i}]` }))
  );
}

function duplicateWarnings<T>(
  list: readonly T[] | undefined,
  keyOf: (item: T) => string | undefined,
  text: (index: number, key: string) => string,
): string[] {
  if (list === undefined) return [];
  const seen = new Set<string>();
  return list.flatMap((item, i) => {
    const key = keyOf(item) ?? "";
    if (seen.has(key)) return [text(i, key)];
    seen.add(key);
    return [];
  });
}

/** Warns about redefined variables, unless the new value extends the old one, as in `PATH=$(PATH):/more`. */
function shadowedEnvWarnings({ env }: ContainerAtPath["container"], path: string): string[] {
  if (env === undefined) return [];
  const seen = new Set<string>();
  return env.flatMap(({ name, value = "", valueFrom }, i) => {
    const earlier = `$(${name})`;
    const isShadowing = seen.has(name) && (valueFrom !== undefined || value === earlier || !value.includes(earlier));
    seen.add(name);
    if (!isShadowing) return [];
    return [`${path}.env[${i}]: hides previous definition of ${quote(name)}, which may be dropped when using apply`];
  });
}

/** Limits the comparisons per port, which are quadratic. More warnings would not fit in a response anyway. */
const conflictsMax = 16;

function portWarnings(containers: readonly ContainerAtPath[]): string[] {
  const ports = containers.flatMap(({ container, path }) =>
    (container.ports ?? []).map((port, i) => ({ port, path: `${path}.ports[${i}]` }))
  );
  const byNumber = new Map<string, typeof ports>();
  const conflicts = ports.flatMap((each) => {
    const { port, path } = each;
    const key = `${port.containerPort}/${port.protocol ?? "TCP"}`;
    const others = byNumber.get(key) ?? [];
    if (others.length < conflictsMax) byNumber.set(key, [...others, each]);
    const hostIpWarnings = (port.hostIP ?? "") !== "" && (port.hostPort ?? 0) === 0
      ? [`${path}: hostIP set without hostPort: ${goText(port)}`]
      : [];
    return hostIpWarnings.concat(others.flatMap((other) => {
      const conflictText = portConflict(port, other.port);
      return conflictText === null ? [] : [`${path}: ${conflictText} port definition with ${other.path}`];
    }));
  });
  const byName = new Map<string, string>();
  const names = ports.flatMap(({ port: { name = "" }, path }) => {
    const first = byName.get(name);
    if (name === "" || first === undefined) {
      byName.set(name, path);
      return [];
    }
    const effect = `services and probes that select ports by name will use ${first}`;
    return [`${path}: duplicate port name ${quote(name)} with ${first}, ${effect}`];
  });
  return [...conflicts, ...names];
}

function portConflict(a: ContainerPort, b: ContainerPort): string | null {
  const aIp = a.hostIP ?? "";
  const bIp = b.hostIP ?? "";
  const aPort = a.hostPort ?? 0;
  const bPort = b.hostPort ?? 0;
  if (aIp === bIp && aPort === bPort) return "duplicate";
  if (aPort === 0 || bPort === 0) return "overlapping";
  return aPort === bPort && (aIp === "") !== (bIp === "") ? "dangerously ambiguous" : null;
}

/** Formats a port as Go prints the struct. */
function goText({ name = "", hostPort = 0, containerPort, protocol = "TCP", hostIP = "" }: ContainerPort): string {
  return `{Name:${name} HostPort:${hostPort} ContainerPort:${containerPort} Protocol:${protocol} HostIP:${hostIP}}`;
}

function nodeAffinity(affinity: Affinity | undefined, path: string): string[] {
  if (affinity === undefined) return [];
  const { requiredDuringSchedulingIgnoredDuringExecution: required, preferredDuringSchedulingIgnoredDuringExecution } =
    affinity.nodeAffinity ?? {};
  return [
    ...nodeSelectorWarnings(required, `${path}.requiredDuringSchedulingIgnoredDuringExecution`),
    ...(preferredDuringSchedulingIgnoredDuringExecution ?? []).flatMap(({ preference }, i) =>
      nodeTermWarnings(preference, `${path}.preferredDuringSchedulingIgnoredDuringExecution[${i}].preference`, true)
    ),
  ];
}

function podAffinity(affinity: Affinity | undefined, path: string): string[] {
  if (affinity === undefined) return [];
  return (["podAffinity", "podAntiAffinity"] as const).flatMap((kind) => {
    const required = affinity[kind]?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
    const preferred = affinity[kind]?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
    const at = (when: string, i: number) => `${path}.${kind}.${when}DuringSchedulingIgnoredDuringExecution[${i}]`;
    return [
      ...required.flatMap(({ labelSelector }, i) =>
        labelSelector === undefined ? [`${at("required", i)}.labelSelector: ${noSelector}`] : []
      ),
      ...preferred.flatMap(({ podAffinityTerm }, i) =>
        podAffinityTerm?.labelSelector === undefined
          ? [`${at("preferred", i)}.podAffinityTerm.labelSelector: ${noSelector}`]
          : []
      ),
    ];
  });
}

/** Returns the warnings of a workload whose pods are named after it and made from `spec.template`. */
export function workloadWarnings(
  next: KubeObject & { readonly spec?: { readonly template?: PodTemplateSpec } },
  old: KubeObject | null,
): string[] {
  return [
    ...(old === null ? hostnameWarnings(next) : []),
    ...(isNewGeneration(next, old) ? templateWarnings(next.spec?.template, "spec.template") : []),
  ];
}
