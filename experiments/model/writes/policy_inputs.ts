/** Finds what a policy reads that the in-memory apiserver cannot show it as the cluster would. */
import type { ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding } from "../../../api/gen/types.ts";
import { getPath, items } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { nameOf, ofKind, podPartOf } from "../../objects/objects.ts";
import { minimumsIn } from "../../objects/workloads.ts";

export interface UnknownInput {
  /** It is undefined if the input is unknown in every request. */
  readonly resource?: string;
  /** It matches an expression that may read the input. */
  readonly pattern: RegExp;
}

const alwaysUnknown: readonly UnknownInput[] = [
  // These say who sends the request and how, or a dump may have lost them.
  { pattern: /userInfo|authorizer|dryRun|request\.options|namespaceObject|managedFields|last-applied-configuration/ },
  // The model makes up these values.
  {
    pattern: /creationTimestamp|\buid\b|controller-uid|pod-template-(hash|generation)|controller-revision-hash/,
  },
  { resource: "services", pattern: /\b(clusterIPs?|ipFamilies|nodePort|healthCheckNodePort)\b/ },
];

/** @param given the manifests */
export function unknownInputsOf(given: readonly KubeObject[], cluster: readonly KubeObject[]): UnknownInput[] {
  const hasAccounts = ofKind(cluster, "ServiceAccount").length > 0;
  const deployments = new Set(ofKind(cluster, "Deployment").map(nameOf));
  // A rollout or an autoscaler changes the replicas of a ReplicaSet after its creation.
  const minimums = minimumsIn([...cluster, ...given]);
  const isResized = ofKind(given, "Deployment").map(nameOf).some((name) => deployments.has(name) || minimums.has(name));
  const all = [
    ...alwaysUnknown,
    // A pod gets those of its account.
    ...hasAccounts ? [] : [{ resource: "pods", pattern: /imagePullSecrets/ }],
    ...isResized ? [{ resource: "replicasets", pattern: /\breplicas\b/ }] : [],
    ...given.flatMap((each) => [...unknownInputsOfWorkload(each)]),
  ];
  return [...new Map(all.map((each) => [`${each.resource} ${each.pattern}`, each])).values()];
}

/**
 * Yields what a controller gives to each pod or claim alone, as far as the model lacks it or makes it up. An expression
 * can reach a name in many ways, so any mention of the metadata or the request counts.
 */
function* unknownInputsOfWorkload(workload: KubeObject): Generator<UnknownInput> {
  const spec = podPartOf(workload)?.pod.spec;
  if (spec === undefined) return;
  const job = workload.kind === "CronJob" ? getPath(workload, "spec", "jobTemplate") : workload;
  if (getPath(job, "spec", "completionMode") === "Indexed") {
    yield { resource: "pods", pattern: /\b(labels|metadata|request|env|hostname)\b/ };
  }
  if (getPath(job, "spec", "manualSelector") === true) yield { resource: "pods", pattern: /\blabels\b/ };
  if (workload.kind === "DaemonSet") yield { resource: "pods", pattern: /matchFields/ };
  const resource = "persistentvolumeclaims";
  if (items(getPath(workload, "spec", "volumeClaimTemplates")).length > 0) {
    yield { resource, pattern: /ownerReferences|finalizers/ };
  }
  if (spec.volumes?.some(({ ephemeral }) => ephemeral !== undefined)) {
    yield { resource, pattern: /\b(labels|metadata|request)\b/ };
  }
}

/** Returns the first of the inputs that the policy mentions. An `objectSelector` mentions `labels` and its keys. */
export function firstInputRead(
  inputs: readonly UnknownInput[],
  policy: ValidatingAdmissionPolicy,
  binding: ValidatingAdmissionPolicyBinding,
): string | undefined {
  const { matchConstraints, matchConditions = [], variables = [], validations = [], auditAnnotations = [] } =
    policy.spec ?? {};
  const selectedKeys = [matchConstraints, binding.spec?.matchResources].flatMap((each) => {
    const { matchLabels = {}, matchExpressions = [] } = each?.objectSelector ?? {};
    return [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)];
  });
  const text = [
    ...[...matchConditions, ...variables, ...validations].map(({ expression }) => expression),
    ...auditAnnotations.map(({ valueExpression }) => valueExpression),
    ...selectedKeys.map((key) => `labels ${key}`),
  ].join("\n");
  const resources = (matchConstraints?.resourceRules ?? []).flatMap(({ resources = [] }) => resources)
    .map((each) => each.split("/")[0]);
  return inputs.values()
    .filter(({ resource }) => resource === undefined || resources.includes(resource) || resources.includes("*"))
    .map(({ pattern }) => pattern.exec(text)?.[0])
    .find((each) => each !== undefined);
}
