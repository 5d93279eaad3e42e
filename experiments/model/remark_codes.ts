/** These codes say what a remark is about. Each has a sentence in `experiments/capacity/report/sentences.ts`. */

/** The remarks with these codes carry only their objects. */
export type PlainCode =
  // The API and admission
  | "refused"
  | "unappliable-list"
  | "quota-full-if-new"
  | "quota-counts-finished"
  | "refused-without-helm"
  | "refused-if-new"
  | "no-answer-from-api"
  | "taken-to-exist"
  | "webhooks-not-run"
  | "policies-absent"
  | "policies-may-deny"
  | "policies-may-deny-evictions"
  | "policies-may-deny-others"
  | "policies-not-evaluated"
  | "policies-may-deny-replacements"
  | "defaults-conflict"
  | "injection-of-fields"
  | "injection-mixed"
  | "injection-changed"
  | "injection-copied"
  | "defaults-in-doubt"
  | "replacement-policies-not-evaluated"
  | "namespace-selector-assumed"
  | "removed-kind-left-out"
  | "unknown-field"
  | "field-disabled"
  | "version-differs"
  | "no-requests"
  | "disk-not-stated"
  | "claim-made-again"
  // Updates and rollouts
  | "omitted-fields-removed"
  | "update-partly-checked"
  | "storage-may-change"
  | "being-deleted"
  | "recovery-unchecked"
  | "storage-changes"
  | "claim-enters-quota"
  | "pending-claim-may-bind"
  | "volume-choice-uncertain"
  | "volume-guessed"
  | "expansion-assumed"
  | "rollout-may-stick"
  | "neighbour-may-start"
  | "neighbour-placed-first"
  | "neighbour-storage-lacking"
  | "neighbour-may-get-volume"
  | "may-free-room"
  | "neighbour-lacks-pods"
  | "strategy-keeps-settings"
  | "claim-annotations-change"
  | "job-may-change"
  | "pod-may-change"
  | "pod-has-other-fields"
  | "recreated"
  | "pod-differs"
  | "pod-may-be-adopted"
  | "orphan-may-be-adopted"
  | "pod-stays"
  | "incomplete-in-input"
  | "default-class-kept"
  | "disk-may-be-held"
  | "disk-assumed-free"
  | "driver-may-be-missing"
  | "driver-assumed"
  | "volume-may-not-mount"
  | "claim-renewal-unchecked"
  | "storage-may-be-absent"
  | "taken-as-new"
  | "volume-not-bound"
  | "provisioning-unfinished"
  | "storage-assumed"
  | "volumes-partly-known"
  | "disk-on-several-nodes"
  | "replicas-kept"
  | "replicas-handed-over"
  | "fields-changed-by-others"
  | "fields-added-by-others"
  | "kept-field-refused"
  | "kept-field-perhaps-refused"
  | "omitted-field-perhaps-refused"
  | "pod-not-replaced"
  | "grows-below-partition"
  | "ordinals-exchanged"
  | "paused"
  | "rollout-unchecked"
  | "revision-quota-unchecked"
  | "surge-unchecked"
  | "updated-by-hand"
  | "claim-quota-kept"
  | "claim-scaled-away"
  | "needed-claim-scaled-away"
  | "rollout-assumed"
  // Helm
  | "labelled-as-other-release"
  | "release-secret-refused"
  | "deleted-keeps-room"
  | "taken-as-deleted"
  | "deletion-needed"
  | "pending-may-stay"
  | "installation-may-have-failed"
  | "failed-field-may-stay"
  | "rule-deleted"
  | "terminating-holds-quota"
  | "quota-delayed"
  | "namespace-lacking"
  | "namespace-too-late"
  | "owned-by-others"
  | "helm-annotations-lacking"
  | "hook-exists"
  | "needed-before-creation"
  | "needed-from-earlier-revision"
  | "needed-hook-deleted"
  | "needed-object-deleted"
  | "operator-object-deleted"
  | "account-may-be-deleted"
  | "mounted-hook-deleted"
  | "held-hook-deleted"
  | "crd-deleted"
  | "probably-deleted"
  | "perhaps-deleted"
  | "second-installation"
  | "route-loses-service"
  | "deleted-if-whole-chart"
  | "claim-deleted"
  | "hook-claim-deleted"
  // Custom resources
  | "custom-refused"
  | "crd-never-created"
  | "custom-perhaps-refused"
  | "field-not-in-crd"
  | "field-not-in-kept-crd"
  | "crd-overwritten"
  | "crd-too-late"
  | "crd-absent"
  | "crd-outdated"
  | "crd-unlisted"
  | "crd-taken-to-be-new"
  // Services
  | "node-port-out-of-range"
  | "ip-family-absent"
  | "allocation-moved"
  | "cluster-ip-far"
  | "cluster-ip-assumed"
  // Storage
  | "driver-full"
  | "capacity-unreported"
  | "claim-has-selector"
  | "disk-not-shareable"
  | "sharing-assumed"
  | "zone-assumed"
  | "storage-class-lacking"
  | "volume-lacking"
  | "claims-taken-as-new"
  | "existing-claims-lacking"
  | "volume-unlocated"
  | "disk-still-attached"
  | "preemption-keeps-disks"
  // Scheduling
  | "scheduler-unseen"
  | "scheduling-gates"
  | "scheduler-not-run"
  | "pods-do-not-fit"
  // The control plane
  | "no-control-plane-node"
  | "store-may-lose-quorum"
  | "store-only-mirrored"
  | "control-plane-assumed";

export interface QuorumFacts {
  readonly how: "removed" | "lost";
  /** The failures from before the loss, without which the count would be lower. */
  readonly alongWith: "unready nodes" | "unready pods" | null;
  readonly down: number;
  readonly all: number;
}

/** The remarks with these codes carry facts besides their objects. */
export interface FactsByCode {
  "kind-not-served": { readonly clusterVersion: string | undefined };
  "immutable-field-omitted": { readonly hasClassOfUnknownOrigin: boolean };
  "values-reused": { readonly release: string | undefined; readonly namespace: string };
  "helm-partly-checked": { readonly isUpgrade: boolean };
  "owned-by-sibling": {
    readonly sibling: { readonly name: string; readonly namespace: string };
    readonly resources: readonly string[];
  };
  "cluster-wide-unchecked": { readonly isUpgrade: boolean; readonly resources: readonly string[] };
  "owners-unchecked": { readonly isUpgrade: boolean };
  "custom-pods-not-counted": { readonly isUpgrade: boolean };
  "etcd-loses-quorum": QuorumFacts;
  "etcd-may-lose-quorum": QuorumFacts;
  "no-ready-component": { readonly component: string };
}
