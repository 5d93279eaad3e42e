/** The doubts about a capacity answer, which a survey of manifests on a cluster shares. */
import { type DoubtRows, harmless } from "./row.ts";

export const ofCapacity = {
  // The lists, and the claims.
  "not-modelled": { meaning: "An object, a field or a change is not on the list of what is understood." },
  "claim-deleted": { meaning: "The update may delete a claim with its data." },
  "claim-made-again": { meaning: "The cluster is deleting a claim that pods need." },

  // The API and admission.
  "refused-if-new": { meaning: "The API or a quota refuses an object unless it exists, and the dump lacks its kind." },
  "release-secret-refused": { meaning: "The API refuses the Secret that Helm needs, and kubectl does not." },
  "refused-without-helm": { meaning: "A policy accepts an object only with Helm's annotations." },
  "no-answer-from-api": { meaning: "Sauropod's apiserver failed on an object." },
  "unknown-field": { meaning: "A manifest has a field that Kubernetes does not know." },
  "field-disabled": { meaning: "The kubelets' version drops a field. Give `--kubernetes-version`." },
  "version-differs": { meaning: "The kubelets' version refuses or changes an object of a survey." },
  "webhooks-not-run": { meaning: "A webhook may change or refuse an added object." },
  "policies-absent": { meaning: "The dump has a binding without its admission policy." },
  "policies-may-deny": { meaning: "An admission policy that was not evaluated may deny or change a request." },
  "policies-may-deny-replacements": { meaning: "An admission policy may deny or change an evicted pod's replacement." },
  "policies-may-deny-evictions": { meaning: "An admission policy may block a drain.", harmless: harmless.unjudged },
  "policies-may-deny-others": {
    meaning: "An admission policy denies none of the requests that the pods need.",
    harmless: harmless.unjudged,
  },
  "defaults-conflict": { meaning: "Two LimitRanges give a pod different defaults." },
  "defaults-in-doubt": { meaning: "A pod may have values from a LimitRange that has changed." },
  "injection-changed": { meaning: "A template has a new setting for an injector of sidecars." },
  "injection-mixed": { meaning: "Only some revisions of a workload have a further container." },
  "injection-of-fields": { meaning: "A webhook seems to restrict where a workload's pods run." },
  "injection-copied": { meaning: "New pods get the sidecars of the running ones.", harmless: harmless.standIn },
  "taken-to-exist": { meaning: "A pod needs an object of a kind that the dump lacks.", harmless: harmless.standIn },

  // Placement.
  "pods-unchecked": { meaning: "A pod that needs a node has another scheduler, a gate, devices or a PodGroup." },
  "order-matters": { meaning: "A pod finds no node in some orders of arrival." },
  "spread-counts-lost-nodes": { meaning: "A required spread keeps pods Pending until the lost Nodes are deleted." },
  "neighbour-may-start": { meaning: "Another workload lacks pods, which may take the room or the quota first." },
  "disk-not-stated": { meaning: "A pod requests `ephemeral-storage`, which no node states." },
  "no-requests": { meaning: "A placed pod requests nothing, and so fits on any node.", harmless: harmless.chosen },
  "etcd-may-lose-quorum": { meaning: "Half the control plane is lost, and the dump does not show etcd." },
  "store-may-lose-quorum": { meaning: "Sauropod's store may lose its quorum with a zone." },
  "store-only-mirrored": { meaning: "Removed `etcd` pods only mirror Sauropod's store.", harmless: harmless.unjudged },
  "control-plane-assumed": { meaning: "The figures assume a control plane.", harmless: harmless.unjudged },

  // Updates and Helm.
  "rollout-may-stick": { meaning: "A step of a rollout may find no node or quota." },
  "values-reused": { meaning: "Without values, Helm reuses the release's. Give those, or `--reset-values`." },
  "needed-from-earlier-revision": { meaning: "A hook needs an object that only an earlier revision can have made." },
  "surge-unchecked": {
    meaning: "No rollout is played with `--fewest-nodes`, or for a hand-written workload without a status.",
    harmless: harmless.chosen,
  },
  "recreated": { meaning: "A finished Job counts as running again.", harmless: harmless.cautious },
  "update-partly-checked": { meaning: "The dump lacks the present values of a kind.", harmless: harmless.unjudged },
  "helm-partly-checked": {
    meaning: "Helm's history, lookups and timeout are not checked.",
    harmless: harmless.unjudged,
  },
  "cluster-wide-unchecked": {
    meaning: "The dump lacks the kind of a cluster-wide object.",
    harmless: harmless.standIn,
  },
  "second-installation": { meaning: "The namespace has another release of the chart.", harmless: harmless.chosen },

  // Storage.
  "volumes-partly-known": { meaning: "The dump lacks a claim, a volume or a class that a pod needs." },
  "zone-assumed": { meaning: "A class that binds at once may choose a zone without room." },
  "driver-may-be-missing": { meaning: "A pod may get a node without its CSI driver." },
  "driver-full": { meaning: "A pod's claims together exceed their driver's capacity." },
  "capacity-unreported": { meaning: "The dump lacks a driver's CSIStorageCapacities." },
  "claim-has-selector": { meaning: "A claim with a selector needs a provisioner." },
  "disk-not-shareable": { meaning: "A claim for several nodes has a driver of disks." },
  "disk-may-be-held": { meaning: "Pods on two nodes may need one `ReadWriteOnce` disk." },
  "disk-still-attached": { meaning: "A pod's disk is still attached to a node." },
  "preemption-keeps-disks": { meaning: "A pod may preempt to get below a node's limit of disks, which fails." },
  "volume-may-not-mount": { meaning: "A claim's volume has a removed type, or its driver refuses claims." },
  "volume-not-bound": { meaning: "A claim does not get the volume that it names.", harmless: harmless.cautious },
  "storage-assumed": { meaning: "No driver runs, so volumes count as made and mounted.", harmless: harmless.standIn },
} as const satisfies DoubtRows;
