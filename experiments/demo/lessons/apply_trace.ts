/** Records the writes by which the first new Deployment becomes a pod behind a Service. */
import type { ApplyComponent, ApplyRecord } from "../../../addons/dashboard/lesson_types.ts";
import type { Deployment, EndpointSlice, Pod, ReplicaSet } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { controllerOf, isPodReady } from "../../../api/pods.ts";
import { deployments, replicaSets } from "../../../api/resources.ts";
import { createInformer } from "../../../client/mod.ts";
import type { ClusterView } from "../../engine/observers/cluster_view.ts";
import type { Subject } from "../../engine/subjects/subject.ts";

interface Write extends ApplyRecord {
  readonly uid: string | undefined;
  readonly ownerUid: string | undefined;
}

/** The writes of a reader who goes on experimenting are no longer of use. */
const maxWrites = 1_000;

export class ApplyTrace {
  /** Watches of different kinds arrive in any order, so the writes are related only when they are read. */
  readonly #writes: Write[] = [];

  async start({ client, platform }: Subject, view: ClusterView): Promise<void> {
    const known = new Set(view.workloads().map((each) => view.get(each)?.metadata?.uid));
    const ofDeployments = createInformer<Deployment>(client, deployments, {}, platform);
    const ofReplicaSets = createInformer<ReplicaSet>(client, replicaSets, {}, platform);
    ofDeployments.subscribe({
      added: (each) => void (known.has(each.metadata?.uid) || this.#add("etcd", "Deployment", each)),
    });
    ofReplicaSets.subscribe({ added: (each) => this.#add("controller-manager", "ReplicaSet", each) });
    view.pods.subscribe({
      added: (pod) => this.#add("controller-manager", "Pod", pod),
      updated: (old, pod) => this.#onPod(old, pod),
    });
    view.slices.subscribe({
      added: (each) => this.#onSlice(each, view),
      updated: (_, each) => this.#onSlice(each, view),
    });
    for (const informer of [ofDeployments, ofReplicaSets]) informer.start();
    await Promise.all([ofDeployments.synced, ofReplicaSets.synced]);
  }

  #onPod(old: Readonly<Pod>, pod: Readonly<Pod>): void {
    if (!old.spec?.nodeName && pod.spec?.nodeName) this.#add("scheduler", "Pod", pod, pod.spec.nodeName);
    if (!isPodReady(old) && isPodReady(pod)) this.#add("kubelet", "Pod", pod, pod.status?.podIP);
  }

  #onSlice(slice: Readonly<EndpointSlice>, view: ClusterView): void {
    const { namespace, labels } = slice.metadata ?? {};
    const service = view.services.get(`${namespace}/${labels?.["kubernetes.io/service-name"]}`);
    for (const { addresses: [ip], conditions, targetRef } of slice.endpoints ?? []) {
      if (!conditions?.ready || service === undefined) continue;
      this.#add("kube-proxy", "EndpointSlice", slice, `${service.spec?.clusterIP} → ${ip}`, targetRef?.uid);
    }
  }

  #add(component: ApplyComponent, kind: string, { metadata }: KubeObject, detail = "", uid = metadata?.uid): void {
    if (this.#writes.length >= maxWrites) return;
    const { name = "", resourceVersion: revision = "" } = metadata ?? {};
    this.#writes.push({ component, kind, name, detail, revision, uid, ownerUid: controllerOf(metadata)?.uid });
  }

  /** Returns the writes for the pod that has come furthest. Of several such pods, it takes the first. */
  records(): ApplyRecord[] {
    const writes = this.#writes;
    const childrenOf = ({ uid }: Write) =>
      writes.filter(({ ownerUid, component }) => ownerUid === uid && component === "controller-manager");
    const laterOf = ({ uid }: Write) =>
      (["scheduler", "kubelet", "kube-proxy"] as const)
        .flatMap((component) => writes.find((each) => each.uid === uid && each.component === component) ?? []);
    const longest = (paths: Write[][]) => paths.reduce((a, b) => b.length > a.length ? b : a, []);
    const pathFrom = (write: Write): Write[] => [
      write,
      ...write.kind === "Pod" ? laterOf(write) : longest(childrenOf(write).map(pathFrom)),
    ];
    return longest(writes.filter(({ kind }) => kind === "Deployment").map(pathFrom));
  }

  /** A stored Deployment shows that the apiserver has accepted it. */
  hasReached(component: ApplyComponent): boolean {
    return this.records().some((each) => component === "apiserver" || each.component === component);
  }
}
