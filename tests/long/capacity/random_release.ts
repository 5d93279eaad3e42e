/** Generates a release of Helm with hooks, and with objects that an upgrade deletes or that belong to another. */
import type { PodSpec } from "../../../api/gen/types.ts";
import { asRecord, getPath, items } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { podPartOf } from "../../../experiments/engine/input/objects.ts";
import { pick } from "./random_cluster.ts";
import { Draft, type Installation, installationOf, namespaceFeatures } from "./random_installation.ts";
import { finishesLabel } from "./real_cluster.ts";
import { hostDrivers } from "./real_storage.ts";

export interface Release extends Installation {
  readonly hooks: readonly KubeObject[];
  /** Whether `bench` gets the output of `helm template`, and not the chart. */
  readonly isPiped: boolean;
  /** Whether the chart has its CRDs in the directory `crds`, and not among its templates. */
  readonly hasCrdDirectory: boolean;
  /** Whether the upgrade gets no values, so that Helm reuses those of the installation. */
  readonly reusesValues: boolean;
  /** The option that gives the workload's request to the chart. */
  readonly valueOption: "values" | "set" | "setString";
  readonly cpu: string;
}

export const releaseName = "shop";

export function isRelease(installation: Installation): installation is Release {
  return "hooks" in installation;
}

const neededKinds = ["ServiceAccount", "PersistentVolumeClaim", "Secret", "ConfigMap"] as const;
type NeededKind = typeof neededKinds[number];

/** With a single node, no outcome depends on how the scheduler breaks a tie. */
class ReleaseDraft extends Draft {
  readonly hooks: KubeObject[] = [];
  /** The objects that only the earlier version has. */
  readonly dropped: KubeObject[] = [];
  /** The objects that the workload's pods need. */
  readonly needs: KubeObject[] = [];
  /** The objects that only the new version has. */
  readonly added: KubeObject[] = [];
  /** The account that only the earlier version's pods name. */
  earlierAccount: KubeObject | undefined;
  hasCrdDirectory = false;
  reusesValues = false;
  changesStrategy = false;
  annotatesEarlierClaim = false;
  isOrdered = false;
  isNeverPiped = false;

  constructor(seed: number) {
    super(seed, ["zone-a"]);
    const fields = { provisioner: hostDrivers.unlimited, volumeBindingMode: "WaitForFirstConsumer" };
    const metadata = { name: this.namespace };
    this.present.push({ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata, ...fields });
  }

  get command(): string {
    return this.earlierShape === undefined ? "install" : "upgrade";
  }

  needed(kind: NeededKind, name: string): KubeObject {
    return this.object(`v1 ${kind}`, name, kind === "PersistentVolumeClaim" ? { spec: this.claimSpec("1Gi") } : {});
  }

  /** Returns a Job or a Pod that finishes at once. */
  task(name: string, cpu: string): KubeObject {
    const nodeSelector = this.nodes[0]?.metadata?.labels ?? {};
    const containers = [{ name: "c", image: "app", resources: { requests: { cpu } } }];
    const spec = { containers, nodeSelector, restartPolicy: "Never" };
    const labels = { [finishesLabel]: "true" };
    return this.random.int(3) === 0
      ? this.object("v1 Pod", name, { metadata: { name, labels }, spec })
      : this.object("batch/v1 Job", name, { spec: { template: { metadata: { labels }, spec } } });
  }
}

function annotated(object: KubeObject, annotations: Record<string, string>): KubeObject {
  return { ...object, metadata: { ...object.metadata, annotations } };
}

function asHook(object: KubeObject, events: string, weight = 0, policy = "before-hook-creation"): KubeObject {
  const annotations = { "helm.sh/hook-weight": `${weight}`, "helm.sh/hook-delete-policy": policy };
  return annotated(object, { "helm.sh/hook": events, ...annotations });
}

function use(spec: PodSpec | undefined, { kind, metadata: { name = "" } = {} }: KubeObject): void {
  const [container] = spec?.containers ?? [];
  if (spec === undefined || container === undefined) return;
  if (kind === "ServiceAccount") spec.serviceAccountName = name;
  else if (kind === "PersistentVolumeClaim") spec.volumes = [{ name, persistentVolumeClaim: { claimName: name } }];
  else container.envFrom = [{ [kind === "Secret" ? "secretRef" : "configMapRef"]: { name } }];
}

/** The middle size fits the node alone, but not beside a pod of the workload. */
const hookSizes = ["100m", "3700m", "3700m", "5"];

function hooksThatNeedRoom(draft: ReleaseDraft): void {
  const { random, command } = draft;
  // Helm does not wait for a Job of the release, so a later hook would race with its pods.
  const phases = draft.kind === "Job" ? ["pre"] : ["pre", "pre", "post"];
  for (const name of ["migrate", "seed"].slice(random.int(2))) {
    const task = draft.task(name, pick(random, hookSizes));
    draft.hooks.push(asHook(task, `${pick(random, phases)}-${command}`));
  }
}

function hooksOfOneName(draft: ReleaseDraft): void {
  const { random, command } = draft;
  const first = draft.task("twin", pick(random, ["100m", "5", "5"]));
  const second: KubeObject = JSON.parse(JSON.stringify(first).replace(/"cpu":"\w+"/, '"cpu":"200m"'));
  const other = pick(random, [command === "install" ? "pre-upgrade" : "pre-install", `pre-${command}`, "test"]);
  draft.hooks.push(asHook(first, `pre-${command}`), asHook(second, other, 1));
}

function hookThatNeedsAnObject(draft: ReleaseDraft): void {
  const { random, command } = draft;
  const task = draft.task("setup", "100m");
  const needed = draft.needed(pick(random, neededKinds), pick(random, ["before", "setup", "too-late"]));
  use(podPartOf(task)?.pod.spec, needed);
  const events = `${pick(random, ["pre", "pre", "post"])}-${command}`;
  draft.hooks.push(asHook(task, events));
  // With --wait, Helm would wait for a claim of the release that only a later hook uses.
  const isHook = random.int(3) > 0 || needed.kind === "PersistentVolumeClaim" && events.startsWith("post");
  const policy = pick(random, ["before-hook-creation", "hook-succeeded"]);
  draft.mayBeUnknown ||= isHook && needed.kind === "PersistentVolumeClaim" && policy === "hook-succeeded";
  if (isHook) draft.hooks.push(asHook(needed, events, pick(random, [-1, 0, 0, 1]), policy));
  else if (needed.kind !== "PersistentVolumeClaim") draft.others.push(needed);
  else draft.present.push(needed);
  draft.mayBeUnknown ||= command === "upgrade" && (needed.kind === "Secret" || needed.kind === "ConfigMap");
}

function workloadThatNeedsAnObject(draft: ReleaseDraft): void {
  const { random } = draft;
  // A chart tends to give its objects the name of its workload.
  const needed = draft.needed(pick(random, neededKinds), draft.name);
  draft.needs.push(needed);
  if (draft.earlierShape === undefined) {
    const policy = pick(random, ["before-hook-creation", "hook-succeeded"]);
    draft.hooks.push(asHook(needed, "pre-install", 0, policy));
    return;
  }
  draft.dropped.push(random.int(3) === 0 ? annotated(needed, { "helm.sh/resource-policy": "keep" }) : needed);
  draft.mayBeUnknown ||= needed.kind === "Secret" || needed.kind === "ConfigMap";
}

function objectThatExists(draft: ReleaseDraft): void {
  const { random, namespace } = draft;
  if (draft.earlierShape !== undefined) return;
  const object = draft.needed("ServiceAccount", "shared");
  const ownedBy = (name: string, inNamespace: string) => ({
    labels: { "app.kubernetes.io/managed-by": "Helm" },
    annotations: { "meta.helm.sh/release-name": name, "meta.helm.sh/release-namespace": inNamespace },
  });
  const marks = pick(random, [{}, ownedBy("other", namespace), ownedBy(releaseName, "other")]);
  draft.present.push({ ...object, metadata: { ...object.metadata, ...marks } });
  draft.others.push(object);
}

/** The earlier version has a further workload, which leaves no room for larger pods until it is deleted. */
function droppedWorkload(draft: ReleaseDraft): void {
  if (draft.earlierShape === undefined || draft.keepsAnnotation) return;
  const spec = podPartOf(draft.task("old", "2400m"))?.pod.spec;
  const template = { metadata: { labels: { app: "old" } }, spec: { ...spec, restartPolicy: "Always" } };
  const selector = { matchLabels: { app: "old" } };
  draft.dropped.push(draft.object("apps/v1 Deployment", "old", { spec: { selector, template } }));
  draft.shape = { ...draft.shape, cpu: "2" };
}

/** The upgrade deletes a claim and needs another, under a full quota. Helm creates first, but a controller tries again. */
function droppedClaim(draft: ReleaseDraft): void {
  if (draft.earlierShape === undefined || draft.kind === "DaemonSet") return;
  const isCreatedByHelm = draft.random.int(3) === 0;
  draft.claim = draft.kind === "StatefulSet" ? "template" : "ephemeral";
  draft.earlierShape = { ...draft.earlierShape, replicas: 1 };
  draft.shape = { ...draft.shape, replicas: isCreatedByHelm ? 1 : 2 };
  draft.dropped.push(draft.needed("PersistentVolumeClaim", "old"));
  if (isCreatedByHelm) draft.added.push(draft.needed("PersistentVolumeClaim", "new"));
  draft.rules.push(draft.object("v1 ResourceQuota", "quota", { spec: { hard: { persistentvolumeclaims: "2" } } }));
  draft.isNeverPiped = true;
}

/** Another release, whose workloads are not in the cluster, may own a cluster-wide object of the chart. */
function clusterWideObject(draft: ReleaseDraft): void {
  const role = { apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole", metadata: { name: draft.namespace } };
  const owner = { "meta.helm.sh/release-name": "other", "meta.helm.sh/release-namespace": "other" };
  if (draft.random.int(2) === 0) draft.present.push(annotated(role, owner));
  draft.added.push(role);
}

/** The later CRD has a further field and a further version, and allows a larger size. */
export function definitionOf(group: string, isLater: boolean): KubeObject {
  const size = { type: "integer", "x-kubernetes-validations": [{ rule: `self <= ${isLater ? 9 : 3}` }] };
  const properties = { size, shape: { type: "object" }, ...isLater && { colour: { type: "string" } } };
  const schema = { openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties } } } };
  const versions = ["v1", ...isLater ? ["v2"] : []].map((name) => ({
    name,
    served: true,
    storage: name === "v1",
    schema,
  }));
  const spec = { group, scope: "Namespaced", names: { plural: "widgets", kind: "Widget" }, versions };
  const metadata = { name: `widgets.${group}` };
  return Object.assign({ apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata }, { spec });
}

function customResource(draft: ReleaseDraft): void {
  const { random, command } = draft;
  const group = `${draft.namespace}.example.com`;
  const place = pick(random, ["crds", "crds", "templates", "cluster"]);
  const hadOlder = place === "cluster" || random.int(4) > 0 && (command === "upgrade" || place === "crds");
  const isOwn = place !== "cluster" && command === "upgrade";
  if (hadOlder) (isOwn ? draft.dropped : draft.present).push(definitionOf(group, false));
  if (place !== "cluster") draft.added.push(definitionOf(group, true));
  draft.hasCrdDirectory = place === "crds";
  const [version, spec] = pick<[string, object]>(random, [
    ["v1", { size: 1 }],
    ["v1", { size: 1 }],
    ["v1", { size: 5 }],
    ["v1", { size: 10 }],
    ["v1", { colour: "red" }],
    ["v1", { shape: null }],
    ["v2", { size: 1 }],
  ]);
  draft.added.push(draft.object(`${group}/${version} Widget`, "a", { spec }));
  // Helm 3 and Helm 4 differ in these, and the apiserver takes a moment to serve a changed CRD.
  const isPlain = version === "v1" && getPath(spec, "size") === 1;
  const isKept = place === "cluster" || place === "crds" && command === "upgrade";
  draft.mayBeUnknown ||= !("size" in spec) || !isKept && (!isPlain || (place === "templates" ? !hadOlder : hadOlder));
  // The output of Helm does not show whether the directory's CRDs are applied.
  draft.isNeverPiped = place === "crds";
}

function reusedValues(draft: ReleaseDraft): void {
  draft.reusesValues = draft.command === "upgrade";
  draft.mayBeUnknown ||= draft.reusesValues;
}

/** The earlier version leaves the strategy to the API, and the new one turns rolling updates off. */
function changedStrategy(draft: ReleaseDraft): void {
  draft.changesStrategy = draft.command === "upgrade" && (draft.kind === "Deployment" || draft.kind === "StatefulSet");
  draft.mayBeUnknown ||= draft.changesStrategy;
  draft.isNeverPiped ||= draft.changesStrategy;
}

/** Only the earlier version's claim template has an annotation, which is one that a redacted dump keeps. */
function annotatedClaimTemplate(draft: ReleaseDraft): void {
  if (draft.earlierShape === undefined || draft.kind !== "StatefulSet") return;
  draft.claim = "template";
  draft.annotatesEarlierClaim = draft.mayBeUnknown = true;
}

function absentScheduler(draft: ReleaseDraft): void {
  if (draft.command === "upgrade") return;
  draft.pod.schedulerName = "absent";
  draft.mayBeUnknown = true;
}

/** The earlier version's pod is too large, and an ordered StatefulSet waits for it even after an update. */
function pendingPod(draft: ReleaseDraft): void {
  if (draft.earlierShape === undefined) return;
  draft.earlierShape = { ...draft.earlierShape, cpu: "5" };
  draft.isOrdered = draft.mayBeUnknown = draft.kind === "StatefulSet";
}

function repeatedVariable(draft: ReleaseDraft): void {
  const env = ["a", "b"].map((value) => ({ name: "MODE", value }));
  draft.pod.initContainers = [{ name: "init", image: "app", env }];
  draft.isNeverPiped = draft.mayBeUnknown = true;
}

function dualStackService(draft: ReleaseDraft): void {
  const spec = { ports: [{ port: 80 }], ipFamilyPolicy: pick(draft.random, ["RequireDualStack", "PreferDualStack"]) };
  draft.added.push(draft.object("v1 Service", "dual", { spec }));
  draft.mayBeUnknown = spec.ipFamilyPolicy === "RequireDualStack";
}

/** The new version leaves out a field that cannot be cleared, or that the API keeps and that does not go with the rest. */
function droppedField(draft: ReleaseDraft): void {
  if (draft.earlierShape === undefined) return;
  const ports = [{ port: 80 }];
  const balanced = { ports, type: "LoadBalancer" };
  const { storageClassName, ...claim } = draft.claimSpec("1Gi");
  const ofNoClass = { ...claim, storageClassName: "" };
  const [type, before, after] = pick<[string, object, object]>(draft.random, [
    ["v1 Service", { ...balanced, loadBalancerClass: "example.com/a" }, balanced],
    ["v1 Service", { ports, clusterIP: "None" }, balanced],
    ["v1 Service", { ports, clusterIP: "None" }, { ports }],
    ["v1 PersistentVolumeClaim", { ...claim, storageClassName }, claim],
    ["v1 PersistentVolumeClaim", { ...ofNoClass, volumeName: draft.namespace }, ofNoClass],
  ]);
  if ("volumeName" in before) {
    const spec = { accessModes: claim.accessModes, capacity: { storage: "1Gi" }, hostPath: { path: "/kept" } };
    draft.present.push({ ...draft.object("v1 PersistentVolume", "", { spec }), metadata: { name: draft.namespace } });
  }
  draft.dropped.push(draft.object(type, "kept", { spec: before }));
  draft.added.push(draft.object(type, "kept", { spec: after }));
  draft.mayBeUnknown = !("clusterIP" in before);
}

/** The new version neither has nor names the account of the earlier one. */
function droppedAccount(draft: ReleaseDraft): void {
  if (draft.earlierShape === undefined) return;
  draft.earlierAccount = draft.needed("ServiceAccount", "own");
  draft.dropped.push(draft.earlierAccount);
  draft.isNeverPiped = true;
}

/** A Job of another application has no pod, because the API refuses it. */
function unrelatedJob(draft: ReleaseDraft): void {
  const job = podPartOf(draft.task("unrelated", "100m"))?.pod.spec;
  const template = { spec: { ...job, serviceAccountName: "absent" } };
  draft.present.push(draft.object("batch/v1 Job", "unrelated", { spec: { template } }));
}

const features: readonly (readonly [number, (draft: ReleaseDraft) => void])[] = [
  ...namespaceFeatures,
  [35, hooksThatNeedRoom],
  [20, hooksOfOneName],
  [30, hookThatNeedsAnObject],
  [40, workloadThatNeedsAnObject],
  [20, objectThatExists],
  [20, droppedWorkload],
];

/** Each of these is a case's only difficulty, since a case that fails for another reason would not show a wrong "Fits". */
const soleFeatures = [
  clusterWideObject,
  customResource,
  customResource,
  customResource,
  customResource,
  reusedValues,
  changedStrategy,
  absentScheduler,
  unrelatedJob,
  pendingPod,
  repeatedVariable,
  dualStackService,
  droppedClaim,
  droppedField,
  droppedAccount,
  annotatedClaimTemplate,
];

const upgradeFeatures = [
  reusedValues,
  changedStrategy,
  pendingPod,
  droppedClaim,
  droppedField,
  droppedAccount,
  annotatedClaimTemplate,
];

export function randomRelease(seed: number): Release {
  const draft = new ReleaseDraft(seed);
  const { random, hooks, dropped } = draft;
  if (random.int(5) < 2) {
    const feature = pick(random, soleFeatures);
    const isUpgrade = upgradeFeatures.includes(feature) || random.int(2) === 0;
    if (isUpgrade && draft.kind !== "Job" && draft.kind !== "Pod") draft.earlierShape = { ...draft.shape, cpu: "250m" };
    feature(draft);
  } else for (const [percent, feature] of features) if (random.int(100) < percent) feature(draft);
  const installation = installationOf(draft);
  const { application, earlier } = installation;
  for (const workload of [...application, ...earlier]) {
    for (const needed of draft.needs) use(podPartOf(workload)?.pod.spec, needed);
  }
  for (const workload of earlier) if (draft.earlierAccount) use(podPartOf(workload)?.pod.spec, draft.earlierAccount);
  for (const set of draft.isOrdered ? [...application, ...earlier] : []) {
    delete asRecord(getPath(set, "spec"))["podManagementPolicy"];
  }
  for (
    const claim of draft.annotatesEarlierClaim ? items(getPath(earlier.at(-1), "spec", "volumeClaimTemplates")) : []
  ) {
    asRecord(getPath(claim, "metadata"))["annotations"] = { "helm.sh/resource-policy": "keep" };
  }
  if (draft.changesStrategy) {
    delete asRecord(getPath(earlier.at(-1), "spec"))["strategy"];
    if (draft.kind === "StatefulSet") {
      asRecord(getPath(application.at(-1), "spec"))["updateStrategy"] = { type: "OnDelete" };
    }
  }
  return {
    ...installation,
    earlier: [...dropped, ...earlier],
    application: [...draft.added, ...application],
    hooks,
    hasCrdDirectory: draft.hasCrdDirectory,
    reusesValues: draft.reusesValues,
    // The output of Helm may be only a part of a release, so `bench` leaves the room to the workloads that it lacks.
    isPiped: random.int(2) === 0 && !draft.isNeverPiped && !draft.reusesValues &&
      !dropped.some(({ kind }) => kind === "Deployment"),
    valueOption: pick(random, ["values", "set", "setString"] as const),
    cpu: draft.shape.cpu,
  };
}
