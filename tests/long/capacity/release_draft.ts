/** Collects the objects of a generated release while its features are drawn. */
import type { PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { podPartOf } from "../../../experiments/objects/objects.ts";
import { Draft } from "./random_installation.ts";
import { finishesLabel } from "./real_cluster.ts";
import { hostDrivers } from "./real_storage.ts";

export const neededKinds = ["ServiceAccount", "PersistentVolumeClaim", "Secret", "ConfigMap"] as const;
type NeededKind = typeof neededKinds[number];

/** With a single node, no outcome depends on how the scheduler breaks a tie. */
export class ReleaseDraft extends Draft {
  readonly hooks: KubeObject[] = [];
  /** The objects that only the earlier version has. */
  readonly dropped: KubeObject[] = [];
  /** The objects that the workload's pods need. */
  readonly needs: KubeObject[] = [];
  /** The objects that only the new version has. */
  readonly added: KubeObject[] = [];
  /** Changes the finished workloads of an upgrade, in place. */
  edit: ((earlier: KubeObject, later: KubeObject) => void) | undefined;
  hasCrdDirectory = false;
  reusesValues = false;
  isNeverPiped = false;

  constructor(seed: number, kind?: string) {
    super(seed, ["zone-a"], kind);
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

  /** Returns a further workload with one pod. */
  deployment(name: string, cpu: string): KubeObject {
    const spec = podPartOf(this.task(name, cpu))?.pod.spec;
    const template = { metadata: { labels: { app: name } }, spec: { ...spec, restartPolicy: "Always" } };
    return this.object("apps/v1 Deployment", name, { spec: { selector: { matchLabels: { app: name } }, template } });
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

export function annotated(object: KubeObject, annotations: Record<string, string>): KubeObject {
  return { ...object, metadata: { ...object.metadata, annotations } };
}

export function asHook(object: KubeObject, events: string, weight = 0, policy = "before-hook-creation"): KubeObject {
  const annotations = { "helm.sh/hook-weight": `${weight}`, "helm.sh/hook-delete-policy": policy };
  return annotated(object, { "helm.sh/hook": events, ...annotations });
}

export function use(spec: PodSpec | undefined, { kind, metadata: { name = "" } = {} }: KubeObject): void {
  const [container] = spec?.containers ?? [];
  if (spec === undefined || container === undefined) return;
  if (kind === "ServiceAccount") spec.serviceAccountName = name;
  else if (kind === "PersistentVolumeClaim") spec.volumes = [{ name, persistentVolumeClaim: { claimName: name } }];
  else container.envFrom = [{ [kind === "Secret" ? "secretRef" : "configMapRef"]: { name } }];
}
