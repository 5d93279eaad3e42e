/** Runs a small application beside the probes of a control plane, and notes what happens to it and to the nodes. */
import type { Deployment, Pod } from "../../../api/gen/types.ts";
import { isPodReady } from "../../../api/pods.ts";
import { deployments } from "../../../api/resources.ts";
import { isReady } from "../../../cluster/model/mod.ts";
import { isProbeObject } from "../clients/pod_probes.ts";
import type { ObjectName } from "../file/types.ts";
import type { Bystanders } from "../recording/rows.ts";
import type { Subject } from "../subjects/subject.ts";
import type { ClusterView } from "./cluster_view.ts";

const name = "bystander";
const labels = { "sauropod.dev/bystander": "true" };
const replicasMax = 3;

export class BystanderWatch {
  readonly #view: ClusterView;
  readonly #notReady = new Set<string>();
  /** The node of each pod that was hit, by the pod's UID. */
  readonly #unready = new Map<string, string>();
  readonly #evicted = new Map<string, string>();
  /** The application, if the cluster has a node that takes pods. */
  application: ObjectName | undefined;

  constructor(view: ClusterView) {
    this.#view = view;
  }

  /** Creates the application, with its pods on different nodes if that is possible. */
  async deploy({ client }: Subject, namespace: string): Promise<void> {
    const nodes = this.#view.nodes.list().filter((node) =>
      isReady(node) && !node.spec?.unschedulable && !isProbeObject(node) &&
      !node.spec?.taints?.some(({ effect }) => effect !== "PreferNoSchedule")
    );
    if (nodes.length === 0) return;
    const selector = { matchLabels: labels };
    const spread = { maxSkew: 1, topologyKey: "kubernetes.io/hostname", whenUnsatisfiable: "ScheduleAnyway" } as const;
    const spec = {
      containers: [{ name, image: "sauropod.dev/echo:1" }],
      topologySpreadConstraints: [{ ...spread, labelSelector: selector }],
      terminationGracePeriodSeconds: 1,
    };
    await client.create<Deployment>(deployments, {
      metadata: { name, namespace },
      spec: { replicas: Math.min(replicasMax, nodes.length), selector, template: { metadata: { labels }, spec } },
    });
    this.application = { resource: "deployments", namespace, name };
  }

  /** Counts from now on. */
  begin(): void {
    this.#view.nodes.subscribe({
      updated: (old, node) => {
        if (isReady(old) && !isReady(node) && !isProbeObject(node)) this.#notReady.add(node.metadata?.name ?? "");
      },
    });
    this.#view.pods.subscribe({
      updated: (old, pod) => {
        if (pod.metadata?.deletionTimestamp !== undefined) this.#note(this.#evicted, pod);
        else if (isPodReady(old) && !isPodReady(pod)) this.#note(this.#unready, pod);
      },
      deleted: (pod) => this.#note(this.#evicted, pod),
    });
  }

  #note(hit: Map<string, string>, { metadata, spec }: Readonly<Pod>): void {
    const isOwn = metadata?.namespace === this.application?.namespace && metadata?.labels?.["sauropod.dev/bystander"];
    if (isOwn) hit.set(metadata?.uid ?? "", spec?.nodeName ?? "");
  }

  /** Returns the nodes that have become NotReady and still are. */
  lostNodes(): ObjectName[] {
    return [...this.#notReady].filter((name) => this.#view.nodes.get(name) !== undefined)
      .map((name) => ({ resource: "nodes", namespace: "default", name }));
  }

  /** @param targeted the nodes that steps were aimed at, which are no bystanders */
  counts(targeted: ReadonlySet<string>): Bystanders {
    const count = (nodes: Iterable<string>) => [...nodes].filter((node) => !targeted.has(node)).length;
    return {
      nodesNotReady: count(this.#notReady),
      podsUnready: count(this.#unready.values()),
      podsEvicted: count(this.#evicted.values()),
    };
  }
}
