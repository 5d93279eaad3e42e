/** StatefulSets. @see kubernetes pkg/apis/apps/v1/defaults.go and validation */
import { type FieldError, forbidden, invalid } from "../field_errors.ts";
import type {
  PersistentVolumeClaim,
  PodTemplateSpec,
  StatefulSet,
  StatefulSetSpec,
  StatefulSetUpdateStrategy,
} from "../gen/types.ts";
import { equalJson, getPath, numberOrZero } from "../json_value.ts";
import { statefulSets } from "../resources.ts";
import { setClaimSpecDefaults, validateClaimSpec } from "../rules/claims.ts";
import {
  oneOf,
  unset,
  validateCountOrPercentage,
  validateDnsLabel,
  validateEach,
  validateNonNegative,
} from "../rules/common.ts";
import { ensureSpec } from "../rules/generic.ts";
import { nameRules } from "../rules/meta.ts";
import { setPodTemplateDefaults } from "../rules/pod_defaults.ts";
import {
  isUsableSelector,
  isZero,
  validateCollisionCount,
  validateLongRunning,
  validateReplicaCounts,
  validateSelector,
  validateSelectorMatch,
  validateTemplate,
} from "../rules/workloads.ts";
import { age, nameOf, templateContainers } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { selector, template } from "./examples.ts";
import { claimSpecWarnings } from "../warnings/pod_volumes.ts";
import { workloadWarnings } from "../warnings/pod.ts";
import { defineKind } from "./kind.ts";
import { validateTemplateMetadata } from "../rules/pod_spec.ts";

export const statefulSet = defineKind<StatefulSet>(statefulSets, {
  example: { spec: { serviceName: "s", selector, template } },
  warnings: (next, old) => [
    ...workloadWarnings(next, old),
    ...(next.spec?.volumeClaimTemplates ?? []).flatMap(({ spec }, i) =>
      old === null ? claimSpecWarnings(spec, `spec.volumeClaimTemplates[${i}]`) : []
    ),
    ...((next.spec?.revisionHistoryLimit ?? 0) < 0
      ? [
        "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended",
      ]
      : []),
  ],
  rules: {
    // The name becomes part of the pods' hostnames, so it must be a DNS label.
    name: nameRules.label,
    anyGenerateName: true,
    generationOf: ["spec"],
    setDefaults(object, features) {
      const spec = ensureSpec(object);
      if (unset(spec.podManagementPolicy)) spec.podManagementPolicy = "OrderedReady";
      const strategy = spec.updateStrategy ??= {};
      if (unset(strategy.type)) {
        strategy.type = "RollingUpdate";
        strategy.rollingUpdate ??= {};
      }
      if (strategy.type === "RollingUpdate" && strategy.rollingUpdate !== undefined) {
        strategy.rollingUpdate.partition ??= 0;
        if (features.has("MaxUnavailableStatefulSet")) strategy.rollingUpdate.maxUnavailable ??= 1;
      }
      const retention = spec.persistentVolumeClaimRetentionPolicy ??= {};
      if (unset(retention.whenDeleted)) retention.whenDeleted = "Retain";
      if (unset(retention.whenScaled)) retention.whenScaled = "Retain";
      spec.replicas ??= 1;
      spec.revisionHistoryLimit ??= 10;
      setPodTemplateDefaults(spec.template);
      for (const claim of spec.volumeClaimTemplates ?? []) defaultClaimTemplate(claim);
    },
    prepareForCreate(object) {
      object.status = { replicas: 0, availableReplicas: 0 };
    },
    check(object, old, { features }) {
      const checksTemplates = features.has("statefulSetTemplatesAreValidated");
      const spec = object.spec;
      const { podManagementPolicy: policy = "", serviceName } = spec ?? {};
      const { whenDeleted, whenScaled } = spec?.persistentVolumeClaimRetentionPolicy ?? {};
      const retention = "spec.persistentVolumeClaimRetentionPolicy";
      return [
        ...policy === "OrderedReady" || policy === "Parallel"
          ? []
          : [invalid("spec.podManagementPolicy", policy, "must be 'OrderedReady' or 'Parallel'")],
        ...validateStatefulStrategy(spec?.updateStrategy ?? {}, "spec.updateStrategy"),
        ...oneOf(whenDeleted, `${retention}.whenDeleted`, ["Retain", "Delete"]),
        ...oneOf(whenScaled, `${retention}.whenScaled`, ["Retain", "Delete"]),
        // Validate only on create, so that existing objects with an invalid `serviceName` can still be updated.
        ...old === undefined && !unset(serviceName) ? validateDnsLabel(serviceName, "spec.serviceName") : [],
        ...validateEach(
          old === undefined && checksTemplates ? spec?.volumeClaimTemplates : [],
          "spec.volumeClaimTemplates",
          (claim, at) => validateClaimSpec(claim.spec ?? {}, `${at}.spec`),
        ),
        ...validateNonNegative(spec?.replicas, "spec.replicas"),
        ...validateNonNegative(spec?.minReadySeconds, "spec.minReadySeconds"),
        ...validateNonNegative(spec?.ordinals?.start, "spec.ordinals.start"),
        ...validateSelector(spec?.selector, "spec.selector", "statefulset"),
        ...isUsableSelector(spec?.selector)
          ? validateSelectorMatch(spec ?? {}, "spec.template")
          : [invalid("spec.selector", spec?.selector, "")],
        ...checksTemplates
          ? validateTemplate(withClaims(spec), "spec.template", "StatefulSet", features)
          : validateTemplateMetadata(spec?.template ?? {}, "spec.template").concat(
            validateLongRunning(spec?.template ?? {}, "spec.template", "StatefulSet"),
          ),
      ];
    },
    checkStatus: ({ status = { replicas: 0 } }, old) => [
      ...validateReplicaCounts(
        status,
        ["readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas"],
        "status.readyReplicas",
      ),
      ...validateCollisionCount(status.collisionCount, old.status?.collisionCount),
    ],
    checkUpdate(next, old) {
      const immutableFieldsOf = (object: StatefulSet) => {
        const {
          replicas: _replicas,
          ordinals: _ordinals,
          template: _template,
          updateStrategy: _strategy,
          revisionHistoryLimit: _history,
          persistentVolumeClaimRetentionPolicy: _retention,
          minReadySeconds: _ready,
          ...rest
        } = ensureSpec(object);
        return rest;
      };
      if (equalJson(immutableFieldsOf(next), immutableFieldsOf({ ...old }))) return [];
      const text = "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', " +
        "'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' " +
        "are forbidden";
      return [forbidden("spec", text)];
    },
  },
  printer: {
    columns: columns("Name", "Ready", "Age", "Containers*", "Images*"),
    cells: (it, now) => {
      const { names, images } = templateContainers(it);
      const ready = `${numberOrZero(getPath(it, "status", "readyReplicas"))}/${
        numberOrZero(getPath(it, "spec", "replicas"))
      }`;
      return [nameOf(it), ready, age(it, now), names, images];
    },
  },
});

/**
 * Returns the pod template to validate, with a volume per claim and without `hostname` and `subdomain`, which the
 * controller overwrites.
 */
function withClaims(spec: StatefulSetSpec | undefined): PodTemplateSpec | undefined {
  const { template, volumeClaimTemplates: claims = [] }: Partial<StatefulSetSpec> = spec ?? {};
  if (template?.spec === undefined) return template;
  const { hostname: _hostname, subdomain: _subdomain, ...podSpec } = template.spec;
  const names = new Set(claims.map(({ metadata }) => metadata?.name ?? ""));
  const others = (template.spec.volumes ?? []).filter(({ name }) => !names.has(name));
  const volumes = [...names].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  return { ...template, spec: { ...podSpec, volumes: [...volumes, ...others] } };
}

function validateStatefulStrategy(strategy: StatefulSetUpdateStrategy, path: string): FieldError[] {
  const { type, rollingUpdate } = strategy;
  if (type === "RollingUpdate") {
    const { partition, maxUnavailable = 1 } = rollingUpdate ?? {};
    const unavailablePath = `${path}.rollingUpdate.maxUnavailable`;
    return [
      ...validateNonNegative(partition, `${path}.rollingUpdate.partition`),
      ...validateCountOrPercentage(maxUnavailable, unavailablePath),
      ...isZero(maxUnavailable) ? [invalid(unavailablePath, maxUnavailable, "cannot be 0")] : [],
    ];
  }
  if (type !== "OnDelete") return [invalid(path, strategy, "must be 'RollingUpdate' or 'OnDelete'")];
  if (rollingUpdate === undefined) return [];
  return [invalid(`${path}.rollingUpdate`, rollingUpdate, "only allowed for updateStrategy 'RollingUpdate'")];
}

function defaultClaimTemplate(claim: PersistentVolumeClaim): void {
  claim.apiVersion = "v1";
  claim.kind = "PersistentVolumeClaim";
  setClaimSpecDefaults(claim.spec ??= {});
  claim.status = { ...claim.status, phase: claim.status?.phase ?? "Pending" };
}
