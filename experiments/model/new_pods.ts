/** Makes the pods and claims that the controllers would make for a workload. The casts follow a check of the kind. */
import type { DaemonSet, Node, PersistentVolumeClaim, Pod, PodTemplateSpec, StatefulSet } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { podTemplateHash } from "../../api/pods.ts";
import { replicaSets } from "../../api/resources.ts";
import { claimNameOf } from "../../api/volume_binding.ts";
import { podFromTemplate } from "../../controllers/core/replica_pods.ts";
import { newClaim } from "../../controllers/core/stateful_claims.ts";
import { firstOrdinal, statefulPod } from "../../controllers/core/stateful_pods.ts";
import { daemonPodsOf } from "../objects/node_pods.ts";
import { namespaceOf, podPartOf } from "../objects/objects.ts";
import { selectorHolder, selectorOf, templateHashLabel } from "../objects/owners.ts";
import { replicasOf } from "../objects/workloads.ts";
import { requestsOf } from "./amounts.ts";

export interface NewPods {
  readonly pods: readonly Pod[];
  readonly claims: readonly PersistentVolumeClaim[];
  /** A Deployment's ReplicaSet, by whose selector the scheduler spreads the pods. */
  readonly owners: readonly KubeObject[];
}

const claimType = { apiVersion: "v1", kind: "PersistentVolumeClaim" };

/** @param knownHash the hash of a Deployment's pods that stay, whose ReplicaSet the new ones join */
export function newPodsOf(workload: KubeObject, nodes: readonly Node[], knownHash?: string): NewPods {
  const template: PodTemplateSpec = podPartOf(workload)?.pod ?? {};
  const hash = knownHash ?? podTemplateHash(template);
  const indexes = () => Array.from({ length: replicasOf(workload) }, (_, i) => i);
  const withClaims = (pods: Pod[], more: Partial<NewPods> = {}) => ({
    pods,
    claims: [...more.claims ?? [], ...pods.flatMap(ephemeralClaimsOf)],
    owners: more.owners ?? [],
  });
  const replicas = (owner: KubeObject, pod: Pod) =>
    indexes().map((i) => ({ ...pod, metadata: { ...pod.metadata, name: `${owner.metadata?.name}-new-${i + 1}` } }));
  switch (workload.kind) {
    case "Pod":
      return withClaims([workload as Pod]);
    case "DaemonSet":
      return withClaims(daemonPodsOf(workload as DaemonSet, nodes));
    case "StatefulSet": {
      const set = workload as StatefulSet;
      const ordinals = indexes().map((i) => firstOrdinal(set) + i);
      const claims = ordinals.flatMap((i) =>
        set.spec?.volumeClaimTemplates?.map((each) => ({ ...newClaim(set, each, i), ...claimType })) ?? []
      );
      return withClaims(ordinals.map((i) => statefulPod(set, i, template, `${set.metadata?.name}-${hash}`)), {
        claims,
      });
    }
    case "Deployment": {
      const given = selectorOf(workload);
      const selector = { ...given, matchLabels: { ...given?.matchLabels, [templateHashLabel]: hash } };
      const labels = { ...template.metadata?.labels, [templateHashLabel]: hash };
      const metadata = { namespace: namespaceOf(workload), name: `${workload.metadata?.name}-${hash}` };
      const set = selectorHolder("ReplicaSet", metadata, selector, labels);
      const pod = podFromTemplate(replicaSets, set, { ...template, metadata: { ...template.metadata, labels } });
      return withClaims(replicas(workload, pod), { owners: [set] });
    }
    default: {
      const { kind = "", metadata: { name = "" } = {} } = workload;
      const jobLabels = kind.endsWith("Job") ? { "job-name": name, "batch.kubernetes.io/job-name": name } : {};
      const labels = { ...jobLabels, ...template.metadata?.labels };
      const pod = podFromTemplate({ ...replicaSets, kind }, workload, {
        ...template,
        metadata: { ...template.metadata, labels },
      });
      return withClaims(replicas(workload, pod));
    }
  }
}

export function ephemeralClaimsOf(pod: Readonly<Pod>): PersistentVolumeClaim[] {
  return (pod.spec?.volumes ?? []).flatMap((volume) => {
    const spec = volume.ephemeral?.volumeClaimTemplate?.spec;
    return spec === undefined
      ? []
      : { ...claimType, metadata: { namespace: namespaceOf(pod), name: claimNameOf(pod, volume) ?? "" }, spec };
  });
}

/** A running pod may have more than its template says, such as a sidecar that a webhook has added. */
export function needsMore(next: Readonly<Pod>, running: Readonly<Pod>): boolean {
  const present = requestsOf(running);
  return Object.entries(requestsOf(next)).some(([name, amount]) => amount > (present[name] ?? 0)) ||
    Object.entries(next.spec?.nodeSelector ?? {}).some(([key, value]) => running.spec?.nodeSelector?.[key] !== value);
}
