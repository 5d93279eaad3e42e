/** Generates a release of Helm with hooks, and with objects that an upgrade deletes or that belong to another. */
import type { PodSpec } from "../../../api/gen/types.ts";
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

const features: readonly (readonly [number, (draft: ReleaseDraft) => void])[] = [
  ...namespaceFeatures,
  [35, hooksThatNeedRoom],
  [20, hooksOfOneName],
  [30, hookThatNeedsAnObject],
  [40, workloadThatNeedsAnObject],
  [20, objectThatExists],
  [20, droppedWorkload],
];

export function randomRelease(seed: number): Release {
  const draft = new ReleaseDraft(seed);
  const { random, hooks, dropped } = draft;
  for (const [percent, feature] of features) if (random.int(100) < percent) feature(draft);
  const installation = installationOf(draft);
  const { application, earlier } = installation;
  for (const workload of [...application, ...earlier]) {
    for (const needed of draft.needs) use(podPartOf(workload)?.pod.spec, needed);
  }
  return {
    ...installation,
    earlier: [...dropped, ...earlier],
    hooks,
    // The output of Helm may be only a part of a release, so `bench` leaves the room to the workloads that it lacks.
    isPiped: random.int(2) === 0 && !dropped.some(({ kind }) => kind === "Deployment"),
    valueOption: pick(random, ["values", "set", "setString"] as const),
    cpu: draft.shape.cpu,
  };
}
