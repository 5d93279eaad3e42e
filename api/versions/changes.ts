import type { KubernetesVersion } from "./releases.ts";

/** A change of behaviour that a release of Kubernetes made without a feature gate. */
interface UngatedChange {
  readonly since: KubernetesVersion;
  /** The upstream file that shows the new behaviour. */
  readonly source: string;
}

export const ungatedChanges = {
  balanceScoreIsRelative: {
    since: "1.36",
    source: "pkg/scheduler/framework/plugins/noderesources/balanced_allocation.go",
  },
  claimsDoNotBlockPodDeletion: { since: "1.35", source: "pkg/controller/resourceclaim/controller.go" },
  crdTableHasDetails: {
    since: "1.37",
    source: "apiextensions-apiserver/pkg/registry/customresourcedefinition/tableconvertor/tableconvertor.go",
  },
  genericWorkloadSchedulesGangs: { since: "1.37", source: "CHANGELOG/CHANGELOG-1.37.md, #139520" },
  nodesReportUserNamespace: { since: "1.37", source: "api/core/v1/types.go" },
  onDeleteUpdatesComplete: { since: "1.37", source: "pkg/controller/statefulset/stateful_set_utils.go" },
  podGroupConditionSaysInitially: { since: "1.37", source: "api/scheduling/v1beta1/types.go" },
  statefulSetEventsAreCapitalized: { since: "1.35", source: "pkg/controller/statefulset/stateful_pod_control.go" },
} as const satisfies Record<string, UngatedChange>;

export type ChangeName = keyof typeof ungatedChanges;
