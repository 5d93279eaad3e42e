/**
 * Generates a small application that always finds room, so that only the apiserver decides whether it runs. Each
 * feature tries one admission plug-in or one rule of a kind, with values that it accepts and values that it refuses.
 */
import type { PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { podPartOf } from "../../../experiments/objects/objects.ts";
import { hostLabel } from "../../kit/objects.ts";
import { pick } from "../../kit/random.ts";
import { Draft, type Installation, installationOf } from "./random_installation.ts";
import { releaseOf } from "./random_release.ts";
import { asHook, ReleaseDraft } from "./release_draft.ts";

/** The seeds from this one on draw these cases, so that the lower ones keep theirs. */
export const firstAdmissionSeed = 10_001;
/** The seeds from this one on draw a policy that `bench` does not evaluate. */
export const firstUnevaluatedSeed = 15_001;
/** The seeds from this one on draw a policy on what the manifests do not show: added fields, ordinals and later requests. */
export const firstImplicitSeed = 17_001;

/** All cases of a cluster share its default class. */
export const defaultPriorityClass = {
  apiVersion: "scheduling.k8s.io/v1",
  kind: "PriorityClass",
  metadata: { name: "usual" },
  value: 0,
  globalDefault: true,
};

class AdmissionDraft extends Draft {
  readonly podAnnotations: Record<string, string> = {};
  /** Each has an object as the cluster has it, and as the application has it. */
  readonly updates: (readonly [KubeObject, KubeObject])[] = [];

  /** Returns a cluster-wide object, which has the namespace in its name. */
  global(type: string, fields: object): KubeObject {
    return { ...this.object(type, "", fields), metadata: { name: this.namespace } };
  }

  /** The cluster has the object, or the application brings it. */
  provide(object: KubeObject): void {
    pick(this.random, [this.present, this.others]).push(object);
  }

  setPod(...choices: Partial<PodSpec>[]): void {
    Object.assign(this.pod, pick(this.random, choices));
  }
}

function priority(draft: AdmissionDraft): void {
  if (draft.random.int(3) > 0) {
    const preemptionPolicy = pick(draft.random, ["Never", "PreemptLowerPriority"]);
    draft.provide(draft.global("scheduling.k8s.io/v1 PriorityClass", { value: 1_000, preemptionPolicy }));
    draft.pod.priorityClassName = draft.namespace;
  }
  draft.setPod({ priority: 1_000 }, { priority: 0 }, { preemptionPolicy: "Never" }, {
    preemptionPolicy: "PreemptLowerPriority",
  });
}

function defaultPriority(draft: AdmissionDraft): void {
  const of = (globalDefault: boolean) =>
    draft.global("scheduling.k8s.io/v1 PriorityClass", { value: 5, globalDefault });
  const next = of(draft.random.int(4) > 0);
  if (draft.random.int(2) === 0) draft.others.push(next);
  else draft.updates.push([of(false), next]);
}

function runtimeClass(draft: AdmissionDraft): void {
  const { random, namespace } = draft;
  if (random.int(4) > 0) {
    const fields = pick<object>(random, [{}, { overhead: { podFixed: { cpu: "10m" } } }, {
      scheduling: { nodeSelector: { "example.com/tenant": pick(random, [namespace, "other"]) } },
    }]);
    draft.provide(draft.global("node.k8s.io/v1 RuntimeClass", { handler: "runc", ...fields }));
    draft.pod.runtimeClassName = namespace;
  }
  draft.setPod({}, { overhead: { cpu: "10m" } }, { overhead: { cpu: "20m" } });
}

function mountableSecrets(draft: AdmissionDraft): void {
  const listed = [{ name: pick(draft.random, ["own", "other"]) }];
  const account = draft.object("v1 ServiceAccount", "account", { secrets: listed, imagePullSecrets: listed });
  Object.assign(account.metadata ?? {}, { annotations: { "kubernetes.io/enforce-mountable-secrets": "true" } });
  draft.provide(account);
  draft.others.push(draft.object("v1 Secret", "own"));
  draft.pod.serviceAccountName = "account";
  draft.setPod({ volumes: [{ name: "own", secret: { secretName: "own" } }] }, { imagePullSecrets: [{ name: "own" }] });
}

/** A template may have the annotation of a mirror pod, but its pods then need a node's name and no account. */
function mirrorPod(draft: AdmissionDraft): void {
  if (draft.kind === "DaemonSet") return;
  draft.podAnnotations["kubernetes.io/config.mirror"] = "hash";
  const nodeName = `${draft.namespace}-0`;
  draft.setPod({ nodeName }, { nodeName, serviceAccountName: "default" });
}

function podSecurity(draft: AdmissionDraft): void {
  const level = pick(draft.random, ["baseline", "baseline", "restricted", "strict"]);
  const labels = { "pod-security.kubernetes.io/enforce": level };
  // The API refuses the level `strict`, so only the application can have it.
  (level === "strict" ? draft.others : pick(draft.random, [draft.rules, draft.others]))
    .unshift({ apiVersion: "v1", kind: "Namespace", metadata: { name: draft.namespace, labels } });
  draft.setPod({}, {}, { hostPID: true });
}

function limitRange(draft: AdmissionDraft): void {
  const limit = pick<object>(draft.random, [
    { type: "Pod", min: { cpu: pick(draft.random, ["50m", "200m"]) } },
    { type: "Container", default: { cpu: "300m" }, maxLimitRequestRatio: { cpu: pick(draft.random, ["2", "4"]) } },
  ]);
  draft.rules.push(draft.object("v1 LimitRange", "range", { spec: { limits: [limit] } }));
}

/** The cluster has a bound claim, which the application may enlarge, shrink, or repeat under a later LimitRange. */
function resizedClaim(draft: AdmissionDraft): void {
  const fields = { provisioner: "kubernetes.io/no-provisioner", allowVolumeExpansion: draft.random.int(3) > 0 };
  draft.present.push(draft.global("storage.k8s.io/v1 StorageClass", fields));
  const claimOf = (size: string) => draft.object("v1 PersistentVolumeClaim", "kept", { spec: draft.claimSpec(size) });
  const spec = { ...draft.claimSpec("4Gi"), capacity: { storage: "4Gi" }, hostPath: { path: "/kept" } };
  const { resources: _resources, ...volume } = spec;
  draft.present.push(draft.global("v1 PersistentVolume", { spec: volume }));
  draft.updates.push([claimOf("4Gi"), claimOf(pick(draft.random, ["2Gi", "4Gi", "4Gi", "6Gi", "6Gi"]))]);
  const limits = [{ type: "PersistentVolumeClaim", max: { storage: pick(draft.random, ["3Gi", "5Gi", "9Gi"]) } }];
  draft.rules.push(draft.object("v1 LimitRange", "claims", { spec: { limits } }));
}

function changedField(draft: AdmissionDraft): void {
  const ports = [{ port: 80 }];
  const [type, before, after] = pick<[string, object, object]>(draft.random, [
    ["scheduling.k8s.io/v1 PriorityClass", { value: 1 }, { value: 2 }],
    ["scheduling.k8s.io/v1 PriorityClass", { value: 1 }, { value: 1, description: "Low." }],
    ["node.k8s.io/v1 RuntimeClass", { handler: "a" }, { handler: "b" }],
    ["storage.k8s.io/v1 StorageClass", { provisioner: "a" }, { provisioner: "a", reclaimPolicy: "Retain" }],
    ["storage.k8s.io/v1 StorageClass", { provisioner: "a" }, { provisioner: "a", allowVolumeExpansion: true }],
    ["v1 Service", { spec: { ports } }, { spec: { ports, clusterIP: "None" } }],
    ["v1 Service", { spec: { ports, clusterIP: "None" } }, { spec: { ports, type: "NodePort" } }],
    ["v1 Service", { spec: { ports, type: "NodePort" } }, { spec: { ports } }],
    ["v1 Service", { spec: { ports } }, { spec: { type: "ExternalName", externalName: "example.com" } }],
    ["v1 ResourceQuota", { spec: { hard: { pods: "9" } } }, {
      spec: { hard: { pods: "9" }, scopes: ["NotTerminating"] },
    }],
  ]);
  const of = (fields: object) =>
    type.startsWith("v1") ? draft.object(type, "kept", fields) : draft.global(type, fields);
  draft.updates.push([of(before), of(after)]);
}

/** The rules of these objects need more than the object itself, such as a compiler of expressions. */
function checkedObject(draft: AdmissionDraft): void {
  const expression = pick(draft.random, ["true", "1 +"]);
  const port = draft.firstNodePort;
  const balanced = { type: "LoadBalancer", externalTrafficPolicy: "Local", ports: [{ port: 80, nodePort: port }] };
  const requests = [{ name: "a", exactly: { deviceClassName: "a", adminAccess: draft.random.int(2) === 0 } }];
  draft.others.push(pick(draft.random, [
    policyOf(draft, "configmaps", expression),
    draft.global("resource.k8s.io/v1 DeviceClass", { spec: { selectors: [{ cel: { expression } }] } }),
    draft.object("resource.k8s.io/v1 ResourceClaimTemplate", "own", { spec: { spec: { devices: { requests } } } }),
    draft.object("v1 Service", "own", { spec: { ...balanced, healthCheckNodePort: port + draft.random.int(2) } }),
  ]));
}

function policyOf(draft: AdmissionDraft, resource: string, expression: string): KubeObject {
  const resourceRules = [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["CREATE"], resources: [resource] }];
  return draft.global("admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy", {
    spec: { matchConstraints: { resourceRules }, validations: [{ expression }] },
  });
}

function policy(draft: AdmissionDraft): void {
  const { random, namespace } = draft;
  const [resource, expression] = pick<[string, string]>(random, [
    ["pods", `object.spec.containers.all(c, c.image == '${pick(random, ["app", "other"])}')`],
    ["pods", `object.spec.containers.all(c, c.env[0].value == '${pick(random, ["a", "b"])}')`],
    ["pods", "object.spec.serviceAccountName != 'default'"],
    [`${draft.kind.toLowerCase()}s`, `object.metadata.name == '${pick(random, ["app", "other"])}'`],
    ["configmaps", `object.data.mode == '${pick(random, ["a", "b"])}'`],
    ["widgets", `object.spec.size < ${pick(random, [1, 5])}`],
  ]);
  const spec = {
    policyName: namespace,
    validationActions: [pick(random, ["Deny", "Deny", "Deny", "Warn"])],
    matchResources: { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } } },
  };
  draft.present.push(
    policyOf(draft, resource, expression),
    draft.global("admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding", { spec }),
  );
  draft.others.push(draft.object("v1 ConfigMap", "own", { data: { mode: "a" } }));
  if (resource === "widgets") draft.others.push(draft.object("example.com/v1 Widget", "own", { spec: { size: 2 } }));
}

/** The answer may be `unknown` only if the binding matches and can deny. Consecutive seeds take the reasons in turn. */
function unevaluatedPolicy(draft: AdmissionDraft, seed: number): void {
  const { random, namespace } = draft;
  const reason = must(["parameters", "user", "update", "replacement"][seed % 4], "the index is in range");
  const mismatch = pick(random, [undefined, undefined, undefined, "resource", "labels", "namespace", "action"]);
  const isAllowed = random.int(4) === 0;
  const expression = reason === "parameters"
    ? "params.data.allowed == 'true'"
    : `${reason === "user" ? "request.userInfo.username == 'nobody' || " : ""}${isAllowed}`;
  const resourceRules = [{
    apiGroups: ["*"],
    apiVersions: ["*"],
    operations: [reason === "update" ? "UPDATE" : "CREATE"],
    resources: [mismatch === "resource" ? "ingresses" : reason === "update" ? "services" : "pods"],
  }];
  const policy = {
    matchConstraints: { resourceRules },
    validations: [{ expression }],
    ...reason === "parameters" && { paramKind: { apiVersion: "v1", kind: "ConfigMap" } },
  };
  const binding = {
    policyName: namespace,
    validationActions: [mismatch === "action" ? "Warn" : "Deny"],
    matchResources: {
      namespaceSelector: {
        matchLabels: { "kubernetes.io/metadata.name": mismatch === "namespace" ? "other" : namespace },
      },
      ...mismatch === "labels" && { objectSelector: { matchLabels: { app: "other" } } },
    },
    ...reason === "parameters" && { paramRef: { namespace, name: "parameters", parameterNotFoundAction: "Deny" } },
  };
  draft.present.push(draft.object("v1 ConfigMap", "parameters", { data: { allowed: String(isAllowed) } }));
  draft.rules.push(
    draft.global("admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy", { spec: policy }),
    draft.global("admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding", { spec: binding }),
  );
  const serviceOn = (port: number) => draft.object("v1 Service", "kept", { spec: { ports: [{ port }] } });
  if (reason === "update") draft.updates.push([serviceOn(80), serviceOn(81)]);
  if (reason === "replacement") {
    draft.shape = draft.earlierShape = { ...draft.shape, replicas: 3 };
    draft.losesNodes = true;
  }
}

/** Gives the cluster a policy that denies the requests in the draft's namespace for which the expression is false. */
function deny(draft: Draft, operation: string, resource: string, expression: string, more: object = {}): void {
  const { namespace: name } = draft;
  const resourceRules = [
    { apiGroups: ["*"], apiVersions: ["*"], operations: [operation], resources: [resource], ...more },
  ];
  const partOf = (kind: string, spec: object) => (
    { apiVersion: "admissionregistration.k8s.io/v1", kind, metadata: { name }, spec }
  );
  draft.rules.push(
    partOf("ValidatingAdmissionPolicy", { matchConstraints: { resourceRules }, validations: [{ expression }] }),
    partOf("ValidatingAdmissionPolicyBinding", {
      policyName: name,
      validationActions: ["Deny"],
      matchResources: { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } } },
    }),
  );
}

/** Each expression holds for the pods of its kind, so its negation denies them. */
function policyOnAddedField(seed: number): Installation {
  const draft = new Draft(seed);
  const { random, kind } = draft;
  draft.shape = { ...draft.shape, cpu: "100m" };
  const ofController: Readonly<Record<string, string>> = {
    Deployment: "object.metadata.labels.size() == 2 && object.metadata.ownerReferences[0].kind == 'ReplicaSet'",
    StatefulSet: "object.metadata.labels.size() == 4 && object.metadata.ownerReferences[0].kind == 'StatefulSet'",
    DaemonSet: "object.metadata.labels.size() == 3 && object.spec.tolerations.size() == 6",
    Job: "object.metadata.labels.size() == 5 && object.metadata.finalizers.size() == 1",
  };
  const tolerates = "object.spec.tolerations.exists(t, t.key == 'node.kubernetes.io/unreachable')";
  const isManaged = "object.metadata.managedFields.size() > 0";
  const mountsToken = "object.spec.volumes.exists(v, has(v.projected))";
  const own = ofController[kind] ?? "!has(object.metadata.ownerReferences)";
  const expression = pick(random, [own, own, own, tolerates, tolerates, mountsToken, isManaged]);
  deny(draft, "CREATE", "pods", random.int(2) === 0 ? expression : `!(${expression})`);
  return installationOf(draft);
}

function policyOnScale(seed: number): Installation {
  const draft = new Draft(seed, undefined, "Deployment");
  const { random, kind, name } = draft;
  draft.shape = { ...draft.shape, cpu: "100m", replicas: 2 };
  const minReplicas = pick(random, [2, 3, 3]);
  const spec = { scaleTargetRef: { apiVersion: "apps/v1", kind, name }, minReplicas, maxReplicas: 9 };
  draft.others.push(draft.object("autoscaling/v2 HorizontalPodAutoscaler", name, { spec }));
  deny(draft, "UPDATE", "deployments/scale", `object.spec.replicas <= ${pick(random, [2, 2, 3])}`);
  return installationOf(draft);
}

function policyOnDeletion(seed: number): Installation {
  const draft = new ReleaseDraft(seed, "Deployment");
  const { random } = draft;
  draft.shape = { ...draft.shape, cpu: "100m" };
  const account = draft.needed("ServiceAccount", "passing");
  if (random.int(2) === 0) draft.hooks.push(asHook(account, "pre-install", 0, "hook-succeeded"));
  else {
    draft.earlierShape = draft.shape;
    draft.dropped.push(account);
  }
  const resource = pick(random, ["serviceaccounts", "serviceaccounts", "services"]);
  deny(draft, "DELETE", resource, "false");
  return releaseOf(draft);
}

/** The earlier version has no workload, so the dump has no trace of the release. */
function policyOnUnseenRelease(seed: number): Installation {
  const draft = new ReleaseDraft(seed, "Deployment");
  draft.shape = { ...draft.shape, cpu: "100m" };
  draft.dropped.push(draft.needed("ConfigMap", "passing"));
  const resource = pick(draft.random, ["configmaps", "configmaps", "services"]);
  deny(draft, "DELETE", resource, "false");
  return releaseOf(draft);
}

/** The policy denies one pod or claim of a StatefulSet. The set has no such pod if the ordinal is 3. */
function policyOnOrdinal(seed: number): Installation {
  const draft = new ReleaseDraft(seed, "StatefulSet");
  draft.shape = { ...draft.shape, cpu: "100m", replicas: 3 };
  draft.claim = "template";
  const pod = `${draft.name}-${draft.random.int(4)}`;
  const claim = `data-${pod}`;
  const [resource, expression, more] = pick<[string, string, object?]>(draft.random, [
    ["pods", `object.metadata.labels.all(k, object.metadata.labels[k] != '${pod}')`],
    ["pods", `object.spec.volumes[0].persistentVolumeClaim.claimName != '${claim}'`],
    ["pods", `object.spec.hostname != '${pod}'`],
    ["pods", "false", { resourceNames: [pod] }],
    ["persistentvolumeclaims", `object.metadata.name != '${claim}'`],
    ["persistentvolumeclaims", "false", { resourceNames: [claim] }],
  ]);
  deny(draft, "CREATE", resource, expression, more);
  return installationOf(draft);
}

/** A deletion has no `object`, so an expression that accepts every new pod may still fail for it and block a rollout. */
function policyOnEveryOperation(seed: number): Installation {
  const draft = new Draft(seed, undefined, "Deployment");
  draft.earlierShape = draft.shape = { ...draft.shape, cpu: "100m" };
  deny(draft, "*", "pods", pick(draft.random, ["object.spec.containers.size() > 0", "true"]));
  return installationOf(draft);
}

/** Kubernetes deletes the ephemeral claim of a StatefulSet's old pod, and creates one of the same name. */
function policyOnRenewedClaim(seed: number): Installation {
  const draft = new ReleaseDraft(seed, "StatefulSet");
  draft.earlierShape = draft.shape = { ...draft.shape, cpu: "100m", replicas: 1 };
  draft.claim = "ephemeral";
  deny(draft, "CREATE", "persistentvolumeclaims", "false");
  return installationOf(draft);
}

/** The application brings its namespace, in which controllers must then create the account `default`. */
function policyOnNewNamespace(seed: number): Installation {
  const draft = new Draft(seed, undefined, "Deployment");
  draft.shape = { ...draft.shape, cpu: "100m" };
  const resource = pick(draft.random, ["serviceaccounts", "serviceaccounts", "services"]);
  deny(draft, "CREATE", resource, "false");
  const installation = installationOf(draft);
  const [namespace, ...present] = installation.present;
  return { ...installation, present, application: [must(namespace, "it comes first"), ...installation.application] };
}

/** The policy lets a Deployment's first ReplicaSet be created, and may deny the scaling or the rollout that follows. */
function policyOnReplicas(seed: number): Installation {
  const draft = new Draft(seed, undefined, "Deployment");
  const { random } = draft;
  draft.earlierShape = { ...draft.shape, cpu: "100m", replicas: 3 };
  draft.shape = { ...draft.earlierShape, replicas: pick(random, [1, 3, 5]) };
  draft.keepsAnnotation = draft.shape.replicas !== 3;
  draft.surges = true;
  if (draft.shape.replicas === 1) deny(draft, "DELETE", "pods", "false");
  else deny(draft, "*", "replicasets", "object.spec.replicas == 3");
  return installationOf(draft);
}

/** Each policy accepts every manifest and new pod, and denies a later request of a controller or of Helm. */
function policyOnLaterRequest(seed: number): Installation {
  const draft = new ReleaseDraft(seed, "Deployment");
  draft.shape = { ...draft.shape, cpu: "100m", replicas: 2 };
  const resource = pick(draft.random, ["replicasets", "persistentvolumeclaims", "secrets"] as const);
  const expressions = {
    replicasets: "object.spec.template.spec.containers[0].env[0].value == 'a'",
    persistentvolumeclaims: "!has(object.spec.volumeName)",
    secrets: "!('createdAt' in object.metadata.labels)",
  };
  if (resource === "replicasets") draft.earlierShape = { ...draft.shape, mode: "b" };
  if (resource === "persistentvolumeclaims") draft.claim = "own";
  deny(draft, "CREATE", resource, expressions[resource], { operations: ["CREATE", "UPDATE"] });
  return releaseOf(draft);
}

/** The policy is there before the namespace, which therefore never gets the account `default`. */
function policyBeforeNamespace(seed: number): Installation {
  const draft = new Draft(seed, undefined, "Deployment");
  draft.shape = { ...draft.shape, cpu: "100m" };
  deny(draft, "CREATE", "serviceaccounts", "false");
  const { present: [namespace, ...others], rules, ...installation } = installationOf(draft);
  return { ...installation, present: [...rules, ...others], rules: [must(namespace, "it comes first")] };
}

const implicitCases = [
  policyOnAddedField,
  policyOnScale,
  policyOnOrdinal,
  policyOnDeletion,
  policyOnAddedField,
  policyOnUnseenRelease,
  policyOnOrdinal,
  policyOnEveryOperation,
  policyOnRenewedClaim,
  policyOnNewNamespace,
  policyOnReplicas,
  policyOnLaterRequest,
  policyBeforeNamespace,
];

/** The API merges `matchLabelKeys` into a pod's selector, so that the pods of a StatefulSet no longer repel each other. */
function labelKeys(draft: AdmissionDraft): void {
  if (draft.kind !== "StatefulSet" && draft.kind !== "Deployment") return;
  const term = {
    topologyKey: hostLabel,
    labelSelector: { matchLabels: { app: "a" } },
    [pick(draft.random, ["matchLabelKeys", "mismatchLabelKeys"])]: [
      draft.kind === "StatefulSet" ? "apps.kubernetes.io/pod-index" : "pod-template-hash",
    ],
  };
  draft.pod.affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  draft.shape = { ...draft.shape, replicas: 5 };
}

function terminatingNamespace(draft: AdmissionDraft): void {
  draft.isNamespaceDeleted = true;
}

const features = [
  priority,
  defaultPriority,
  runtimeClass,
  mountableSecrets,
  policy,
  podSecurity,
  changedField,
  checkedObject,
  resizedClaim,
  mirrorPod,
  priority,
  policy,
  limitRange,
  labelKeys,
  changedField,
  resizedClaim,
  terminatingNamespace,
];

/** Consecutive seeds take the features in turn, since a second refusal would hide that the first was missed. */
export function randomAdmission(seed: number): Installation {
  if (seed >= firstImplicitSeed) return must(implicitCases[seed % implicitCases.length], "the index is in range")(seed);
  const isUnevaluated = seed >= firstUnevaluatedSeed;
  const draft = new AdmissionDraft(seed, undefined, isUnevaluated && seed % 4 === 3 ? "Deployment" : undefined);
  draft.shape = { ...draft.shape, cpu: "100m" };
  if (isUnevaluated) unevaluatedPolicy(draft, seed);
  else must(features[(seed - firstAdmissionSeed) % features.length], "the index is in range")(draft);
  const installation = installationOf(draft);
  const workload = must(installation.application.at(-1), "the workload comes last");
  Object.assign(podPartOf(workload)?.pod.metadata?.annotations ?? {}, draft.podAnnotations);
  return {
    ...installation,
    earlier: [...draft.updates.map(([before]) => before), ...installation.earlier],
    application: [...draft.updates.map(([, after]) => after), ...installation.application],
  };
}
