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
  csiNodesHaveStatus: { since: "1.37", source: "api/storage/v1/types.go" },
  deviceTaintRulesHaveOwnGate: { since: "1.35", source: "pkg/features/kube_features.go" },
  genericWorkloadSchedulesGangs: { since: "1.37", source: "CHANGELOG/CHANGELOG-1.37.md, #139520" },
  ingressClassTableMarksDefault: { since: "1.36", source: "pkg/printers/internalversion/printers.go" },
  jobTableShowsSuccessCriteria: { since: "1.34", source: "pkg/printers/internalversion/printers.go" },
  listsHaveShardSelector: { since: "1.36", source: "apimachinery/pkg/apis/meta/v1/types.go" },
  metricsApiHasV1: { since: "1.37", source: "metrics/pkg/apis/metrics/v1/types.go" },
  monitoringRoleReadsNodeMetrics: {
    since: "1.34",
    source: "plugin/pkg/auth/authorizer/rbac/bootstrappolicy/policy.go",
  },
  nodeControllerReadsLeases: {
    since: "1.37",
    source: "plugin/pkg/auth/authorizer/rbac/bootstrappolicy/controller_policy.go",
  },
  nodeTableHasArchitecture: { since: "1.36", source: "pkg/printers/internalversion/printers.go" },
  nodesReportUserNamespace: { since: "1.37", source: "api/core/v1/types.go" },
  onDeleteUpdatesComplete: { since: "1.37", source: "pkg/controller/statefulset/stateful_set_utils.go" },
  podGroupConditionSaysInitially: { since: "1.37", source: "api/scheduling/v1beta1/types.go" },
  portworxPluginIsRemoved: {
    since: "1.36",
    source: "plugin/pkg/auth/authorizer/rbac/bootstrappolicy/controller_policy.go",
  },
  rolesCoverEventsGroup: { since: "1.35", source: "plugin/pkg/auth/authorizer/rbac/bootstrappolicy/policy.go" },
  serviceAccountTableLacksSecrets: { since: "1.35", source: "pkg/printers/internalversion/printers.go" },
  slicesAreSelectableByPool: { since: "1.37", source: "api/resource/v1/types.go" },
  statefulSetEventsAreCapitalized: { since: "1.35", source: "pkg/controller/statefulset/stateful_pod_control.go" },
  unsetCreationTimestampIsOmitted: { since: "1.34", source: "apimachinery/pkg/apis/meta/v1/types.go" },
} as const satisfies Record<string, UngatedChange>;

export type ChangeName = keyof typeof ungatedChanges;
