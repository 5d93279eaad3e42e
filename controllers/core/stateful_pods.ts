/** Builds a StatefulSet's pods and derives their identity from the ordinal. */
import type { ControllerRevision, Pod, PodTemplateSpec, StatefulSet, Volume } from "../../api/gen/types.ts";
import { statefulSets } from "../../api/resources.ts";
import { podFromTemplate } from "./replica_pods.ts";
import { claimName } from "./stateful_claims.ts";

export const podNameLabel = "statefulset.kubernetes.io/pod-name";
const podIndexLabel = "apps.kubernetes.io/pod-index";
/** The label with the name of the pod's ControllerRevision. DaemonSets put the hash in it instead. */
const revisionLabel = "controller-revision-hash";

/** Larger ordinals are invalid, because upstream parses them as int32. */
const ordinalMax = 2 ** 31 - 1;

export function firstOrdinal({ spec }: Readonly<StatefulSet>): number {
  return spec?.ordinals?.start ?? 0;
}

export function replicasOf({ spec }: Readonly<StatefulSet>): number {
  return spec?.replicas ?? 1;
}

export function isOrdinalInRange(set: Readonly<StatefulSet>, ordinal: number): boolean {
  return ordinal >= firstOrdinal(set) && ordinal < firstOrdinal(set) + replicasOf(set);
}

/** Returns undefined for a non-member. Unlike upstream, it rejects `web-01`, so that each ordinal has only one pod. */
export function ordinalOfPodName(set: Readonly<StatefulSet>, name: string): number | undefined {
  const prefix = `${set.metadata?.name ?? ""}-`;
  const digits = name.slice(prefix.length);
  if (!name.startsWith(prefix) || !/^(0|[1-9][0-9]{0,9})$/.test(digits)) return undefined;
  const ordinal = Number(digits);
  return ordinal <= ordinalMax ? ordinal : undefined;
}

export function podName(set: Readonly<StatefulSet>, ordinal: number): string {
  return `${set.metadata?.name ?? ""}-${ordinal}`;
}

export function revisionOf(pod: Readonly<Pod>): string {
  return pod.metadata?.labels?.[revisionLabel] ?? "";
}

export function templateOf({ data }: Readonly<ControllerRevision>): PodTemplateSpec | undefined {
  // The cast is safe because controllers write this data with `templatePatch`, and it is immutable.
  const held = data as { readonly spec?: { readonly template?: PodTemplateSpec & { readonly $patch?: string } } };
  if (held?.spec?.template === undefined) return undefined;
  const { $patch: _, ...template } = held.spec.template;
  return template;
}

/** @param revision the name of the revision that `template` came from */
export function statefulPod(
  set: Readonly<StatefulSet>,
  ordinal: number,
  template: Readonly<PodTemplateSpec>,
  revision: string,
): Pod {
  const { metadata, spec } = podFromTemplate(statefulSets, set, template);
  const volumes = volumesOf(set, ordinal, spec?.volumes);
  return {
    metadata: {
      ...metadata,
      name: podName(set, ordinal),
      labels: { ...metadata?.labels, ...identityLabels(set, ordinal), [revisionLabel]: revision },
    },
    spec: {
      containers: [],
      ...spec,
      ...(volumes.length === 0 ? {} : { volumes }),
      hostname: podName(set, ordinal),
      // A headless Service with this name gives the pod its own DNS name.
      ...(set.spec?.serviceName ? { subdomain: set.spec.serviceName } : {}),
    },
  };
}

function identityLabels(set: Readonly<StatefulSet>, ordinal: number): Record<string, string> {
  return { [podNameLabel]: podName(set, ordinal), [podIndexLabel]: String(ordinal) };
}

/** Returns the claim volumes, followed by the template's volumes that they do not override by name. */
function volumesOf(set: Readonly<StatefulSet>, ordinal: number, others: readonly Volume[] = []): Volume[] {
  const claimVolumes = (set.spec?.volumeClaimTemplates ?? []).map((template): Volume => ({
    name: template.metadata?.name ?? "",
    persistentVolumeClaim: { claimName: claimName(set, template, ordinal) },
  }));
  return [...claimVolumes, ...others.filter((other) => !claimVolumes.some(({ name }) => name === other.name))];
}

/**
 * Returns a merge patch for the identity labels and volumes that an adopted pod may lack. The API server rejects volume
 * changes, but they are sent anyway, as upstream does, so that users see the error in an Event.
 */
export function missingIdentityPatch(
  set: Readonly<StatefulSet>,
  ordinal: number,
  { metadata, spec }: Readonly<Pod>,
): Record<string, unknown> | undefined {
  const hasNameLabel = metadata?.labels?.[podNameLabel] === podName(set, ordinal);
  const hasClaimVolumes = hasVolumes(set, ordinal, spec?.volumes);
  if (hasNameLabel && hasClaimVolumes) return undefined;
  return {
    ...(hasNameLabel ? {} : { metadata: { labels: identityLabels(set, ordinal) } }),
    ...(hasClaimVolumes ? {} : { spec: { volumes: volumesOf(set, ordinal, spec?.volumes) } }),
  };
}

function hasVolumes(set: Readonly<StatefulSet>, ordinal: number, volumes: readonly Volume[] = []): boolean {
  return (set.spec?.volumeClaimTemplates ?? []).every((template) =>
    volumes.some(({ name, persistentVolumeClaim }) =>
      name === template.metadata?.name && persistentVolumeClaim?.claimName === claimName(set, template, ordinal)
    )
  );
}
