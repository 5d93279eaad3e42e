/** Generates a release of Helm with hooks, and with objects that an upgrade deletes or that belong to another. */
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { podPartOf } from "../../../experiments/objects/objects.ts";
import { pick } from "../../kit/random.ts";
import { type Installation, installationOf, namespaceFeatures } from "./random_installation.ts";
import { annotated, asHook, neededKinds, ReleaseDraft, use } from "./release_draft.ts";
import { upgradeFeatures } from "./upgrade_features.ts";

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
  if (isHook) draft.hooks.push(asHook(needed, events, pick(random, [-1, 0, 0, 1]), policy));
  else if (needed.kind !== "PersistentVolumeClaim") draft.others.push(needed);
  else draft.present.push(needed);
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
  draft.dropped.push(draft.deployment("old", "2400m"));
  draft.shape = { ...draft.shape, cpu: "2" };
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
  // The output of Helm does not show whether the directory's CRDs are applied.
  draft.isNeverPiped = place === "crds";
}

function absentScheduler(draft: ReleaseDraft): void {
  if (draft.command === "upgrade") return;
  draft.pod.schedulerName = "absent";
}

function repeatedVariable(draft: ReleaseDraft): void {
  const env = ["a", "b"].map((value) => ({ name: "MODE", value }));
  draft.pod.initContainers = [{ name: "init", image: "app", env }];
  draft.isNeverPiped = true;
}

function dualStackService(draft: ReleaseDraft): void {
  const spec = { ports: [{ port: 80 }], ipFamilyPolicy: pick(draft.random, ["RequireDualStack", "PreferDualStack"]) };
  draft.added.push(draft.object("v1 Service", "dual", { spec }));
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
  absentScheduler,
  unrelatedJob,
  repeatedVariable,
  dualStackService,
];

export function randomRelease(seed: number): Release {
  const draft = new ReleaseDraft(seed);
  const { random } = draft;
  if (random.int(5) < 3) {
    const isUpgrade = draft.kind !== "Job" && draft.kind !== "Pod" && random.int(5) > 0;
    if (isUpgrade) draft.earlierShape = { ...draft.shape, cpu: "250m" };
    pick(random, isUpgrade && random.int(4) > 0 ? upgradeFeatures : soleFeatures)(draft);
  } else for (const [percent, feature] of features) if (random.int(100) < percent) feature(draft);
  return releaseOf(draft);
}

export function releaseOf(draft: ReleaseDraft): Release {
  const { random, hooks, dropped } = draft;
  const installation = installationOf(draft);
  const { application, earlier } = installation;
  for (const workload of [...application, ...earlier]) {
    for (const needed of draft.needs) use(podPartOf(workload)?.pod.spec, needed);
  }
  draft.edit?.(must(earlier.at(-1), "it is an upgrade"), must(application.at(-1), "the workload comes last"));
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
