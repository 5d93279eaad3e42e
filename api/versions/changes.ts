import type { KubernetesVersion } from "./releases.ts";

/** A change of behaviour that a release of Kubernetes made without a feature gate. */
interface UngatedChange {
  readonly since: KubernetesVersion;
  /** The upstream file that shows the new behaviour. */
  readonly source: string;
}

export const ungatedChanges = {
  appArmorFieldsAreNotAnnotated: { since: "1.34", source: "pkg/registry/core/pod/strategy.go" },
  autoscalerReplicasAreDeclarative: { since: "1.36", source: "api/autoscaling/v2/types.go" },
  autoscalerTargetNeedsGroup: { since: "1.34", source: "pkg/apis/autoscaling/validation/validation.go" },
  badDeleteOptionsAreBadRequests: { since: "1.35", source: "apiserver/pkg/endpoints/handlers/delete.go" },
  balanceScoreIsRelative: {
    since: "1.36",
    source: "pkg/scheduler/framework/plugins/noderesources/balanced_allocation.go",
  },
  celBoundsIntOrString: { since: "1.34", source: "apiserver/pkg/cel/common/schemas.go" },
  celHasListExtension: { since: "1.35", source: "apiserver/pkg/cel/environment/base.go" },
  celHasSemver: { since: "1.34", source: "apiserver/pkg/cel/environment/base.go" },
  claimInUseIsReworded: {
    since: "1.34",
    source: "pkg/scheduler/framework/plugins/volumerestrictions/volume_restrictions.go",
  },
  claimsDoNotBlockPodDeletion: { since: "1.35", source: "pkg/controller/resourceclaim/controller.go" },
  claimsUseExtendedQuota: { since: "1.35", source: "pkg/quota/v1/evaluator/core/resource_claims.go" },
  crdChecksNumberFormats: { since: "1.36", source: "apiextensions-apiserver/pkg/apiserver/validation/formats.go" },
  crdHasNameFormats: { since: "1.35", source: "apiextensions-apiserver/pkg/apiserver/validation/formats.go" },
  crdRuleErrorsShowValues: { since: "1.35", source: "apiextensions-apiserver/pkg/apiserver/schema/cel/validation.go" },
  crdTableHasDetails: {
    since: "1.37",
    source: "apiextensions-apiserver/pkg/registry/customresourcedefinition/tableconvertor/tableconvertor.go",
  },
  crdWarnsOfUnknownFormats: {
    since: "1.34",
    source: "apiextensions-apiserver/pkg/registry/customresourcedefinition/strategy.go",
  },
  csiNodesHaveStatus: { since: "1.37", source: "api/storage/v1/types.go" },
  deviceCountersHaveOwnSlices: { since: "1.35", source: "api/resource/v1/types.go" },
  deviceTaintRulesHaveOwnGate: { since: "1.35", source: "pkg/features/kube_features.go" },
  deviceTaintsMayHaveNoEffect: { since: "1.35", source: "api/resource/v1/types.go" },
  errorValuesAreJson: { since: "1.34", source: "apimachinery/pkg/util/validation/field/errors.go" },
  externalIpsAreDeprecated: { since: "1.36", source: "pkg/api/service/warnings.go" },
  genericWorkloadSchedulesGangs: { since: "1.37", source: "CHANGELOG/CHANGELOG-1.37.md, #139520" },
  headlessServicesWarnOfIgnoredFields: { since: "1.34", source: "pkg/api/service/warnings.go" },
  ingressClassTableMarksDefault: { since: "1.36", source: "pkg/printers/internalversion/printers.go" },
  jobTableShowsSuccessCriteria: { since: "1.34", source: "pkg/printers/internalversion/printers.go" },
  jwtVariablesAreStructs: { since: "1.34", source: "apiserver/plugin/pkg/authenticator/token/oidc/oidc.go" },
  labelErrorsAreReworded: { since: "1.35", source: "apimachinery/pkg/api/validate/content/kube.go" },
  listsHaveShardSelector: { since: "1.36", source: "apimachinery/pkg/apis/meta/v1/types.go" },
  lostNodesAreTaintedAtOnce: {
    since: "1.34",
    source: "pkg/controller/nodelifecycle/node_lifecycle_controller.go, #120816",
  },
  memoryLimitsMayShrink: { since: "1.34", source: "pkg/apis/core/validation/validation.go" },
  metricsApiHasV1: { since: "1.37", source: "metrics/pkg/apis/metrics/v1/types.go" },
  monitoringRoleReadsNodeMetrics: {
    since: "1.34",
    source: "plugin/pkg/auth/authorizer/rbac/bootstrappolicy/policy.go",
  },
  nodeControllerReadsLeases: {
    since: "1.37",
    source: "plugin/pkg/auth/authorizer/rbac/bootstrappolicy/controller_policy.go",
  },
  nodesReportUserNamespace: { since: "1.37", source: "api/core/v1/types.go" },
  nodeTableHasArchitecture: { since: "1.36", source: "pkg/printers/internalversion/printers.go" },
  onDeleteUpdatesComplete: { since: "1.37", source: "pkg/controller/statefulset/stateful_set_utils.go" },
  podGroupConditionSaysInitially: { since: "1.37", source: "api/scheduling/v1beta1/types.go" },
  podTablePrefersFailure: { since: "1.35", source: "pkg/printers/internalversion/printers.go, #124766" },
  portworxPluginIsRemoved: {
    since: "1.36",
    source: "plugin/pkg/auth/authorizer/rbac/bootstrappolicy/controller_policy.go",
  },
  preemptionSkipsSmallNodes: { since: "1.34", source: "pkg/scheduler/framework/plugins/noderesources/fit.go" },
  replicaSetNamesAreTruncated: { since: "1.34", source: "pkg/controller/deployment/sync.go" },
  rolesCoverEventsGroup: { since: "1.35", source: "plugin/pkg/auth/authorizer/rbac/bootstrappolicy/policy.go" },
  schedulerHidesTaints: { since: "1.34", source: "#134740, backported to release-1.34 by #135023" },
  serviceAccountTableLacksSecrets: { since: "1.35", source: "CHANGELOG/CHANGELOG-1.35.md, #117160" },
  slicesAreSelectableByPool: { since: "1.37", source: "api/resource/v1/types.go" },
  statefulSetEventsAreCapitalized: { since: "1.35", source: "pkg/controller/statefulset/stateful_pod_control.go" },
  statefulSetTemplatesAreValidated: { since: "1.34", source: "pkg/apis/apps/validation/validation.go" },
  undecodablePatchIsCallError: {
    since: "1.34",
    source: "apiserver/pkg/admission/plugin/webhook/mutating/dispatcher.go",
  },
  unsetCreationTimestampIsOmitted: { since: "1.34", source: "apimachinery/pkg/apis/meta/v1/types.go" },
  updatesIgnoreGenerateName: { since: "1.34", source: "pkg/apis/core/validation/validation.go" },
  userNamespacesForbidDevices: { since: "1.34", source: "pkg/apis/core/validation/validation.go" },
  validationIsTerser: { since: "1.34", source: "pkg/apis/core/validation/validation.go" },
} as const satisfies Record<string, UngatedChange>;

export type ChangeName = keyof typeof ungatedChanges;
