/** Runs a small application beside the probes of a control plane, and notes what happens to it and to the nodes. */
import type { Deployment, Pod } from "../../../api/gen/types.ts";
import { isPodReady } from "../../../api/pods.ts";
import { deployments } from "../../../api/resources.ts";
import { isReady } from "../../../cluster/model/mod.ts";
import type { Clock } from "../../../platform/mod.ts";
import { isProbeObject, takesPods } from "../clients/pod_probes.ts";
import type { ObjectName } from "../experiment_file/types.ts";
import type { RunRecording } from "../recording/rows.ts";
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
  /** Each harm with its node, at a time of the monotonic clock. */
  readonly #harms: { readonly node: string; readonly atMs: number }[] = [];
  readonly #clock: Clock;
  /** The application, if the cluster has a node that takes pods. */
  application: ObjectName | undefined;

  constructor(view: ClusterView, clock: Clock) {
    this.#clock = clock;
    this.#view = view;
  }

  /** Creates the application, with its pods on different nodes if that is possible. */
  async deploy({ client, guest }: Subject, namespace: string): Promise<void> {
    const nodes = this.#view.nodes.list().filter((node) => takesPods(node) && !isProbeObject(node));
    if (nodes.length === 0) return;
    const selector = { matchLabels: labels };
    const spread = { maxSkew: 1, topologyKey: "kubernetes.io/hostname", whenUnsatisfiable: "ScheduleAnyway" } as const;
    const spec = {
      containers: [{ name, image: "sauropod.dev/echo:1" }],
      topologySpreadConstraints: [{ ...spread, labelSelector: selector }],
      terminationGracePeriodSeconds: 1,
      ...guest?.idlePod,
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
        if (!isReady(old) || isReady(node) || isProbeObject(node)) return;
        this.#notReady.add(node.metadata?.name ?? "");
        this.#harms.push({ node: node.metadata?.name ?? "", atMs: this.#clock.monotonic() });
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
    // A pod that terminates is updated several times.
    if (!isOwn || hit === this.#evicted && hit.has(metadata?.uid ?? "")) return;
    hit.set(metadata?.uid ?? "", spec?.nodeName ?? "");
    this.#harms.push({ node: spec?.nodeName ?? "", atMs: this.#clock.monotonic() });
  }

  /** Returns the nodes that have become NotReady at some time, and still exist. */
  lostNodes(): ObjectName[] {
    return [...this.#notReady].filter((name) => this.#view.nodes.get(name) !== undefined)
      .map((name) => ({ resource: "nodes", namespace: "default", name }));
  }

  /** @param targeted the nodes that steps were aimed at, which are no bystanders @param originMs the start of the run */
  recording(
    targeted: ReadonlySet<string>,
    originMs: number,
  ): Required<Pick<RunRecording, "bystanders" | "harmedAtMs">> {
    const count = (nodes: Iterable<string>) => [...nodes].filter((node) => !targeted.has(node)).length;
    const bystanders = {
      nodesNotReady: count(this.#notReady),
      podsUnready: count(this.#unready.values()),
      podsEvicted: count(this.#evicted.values()),
    };
    const harms = this.#harms.filter(({ node }) => !targeted.has(node));
    return { bystanders, harmedAtMs: harms.map(({ atMs }) => atMs - originMs) };
  }
}
