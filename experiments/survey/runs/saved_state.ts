/** Keeps the installed cluster, and gives each run the part that it needs, so that its cost follows its own pods. */
import type { PersistentVolume, Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { controllerOf } from "../../../api/pods.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import type { ClusterDescription } from "../../engine/experiment_file/types.ts";
import { restoredCluster } from "../../input/completion/restored_cluster.ts";
import { nodesOf } from "../../input/configured_nodes.ts";
import type { Input } from "../../input/mod.ts";
import { remainderOf, requestsOf, resourcesOf, sumOf } from "../../model/amounts.ts";
import { nameOf, ofKind } from "../../objects/objects.ts";
import type { Workload } from "../input/application.ts";
import { independentGroups, type WorkloadGroup } from "./groups.ts";

/** Every run needs the objects of these kinds. */
const commonKinds = /^(Namespace|PriorityClass|RuntimeClass|StorageClass|LimitRange)$/;

export class SavedState {
  readonly #cluster: ClusterDescription;
  readonly #groups: readonly WorkloadGroup[];
  readonly #groupsByName: ReadonlyMap<string, WorkloadGroup>;
  /** The pods as the installation left them, with their owners and priorities. */
  readonly #pods: ReadonlyMap<string, Pod>;

  /** @param cluster gives the nodes @param dump the objects after the installation */
  constructor(cluster: ClusterDescription, dump: Input) {
    const restored = restoredCluster(dump).objects;
    this.#cluster = { ...cluster, objects: [], restored };
    this.#groups = independentGroups(restored.map(({ object }) => object));
    this.#groupsByName = new Map(this.#groups.flatMap((group) => group.objects.map((each) => [nameOf(each), group])));
    this.#pods = new Map(ofKind<Pod>(dump.objects.map(({ object }) => object), "Pod").map((pod) => [nameOf(pod), pod]));
  }

  groupOf({ object }: Workload): WorkloadGroup | undefined {
    return this.#groupsByName.get(nameOf(object));
  }

  /** Returns the cluster with these workloads and all that can affect them. On real nodes, the other pods keep their room. */
  partFor(workloads: readonly Workload[]): ClusterDescription {
    const cluster = this.#cluster;
    const hasRealNodes = cluster.from !== undefined;
    const chosen = workloads.flatMap((each) => this.groupOf(each) ?? []);
    const groups = [...new Set([...chosen, ...hasRealNodes ? this.#preemptibleBy(chosen) : []])];
    const own = new Set(groups.flatMap(({ objects }) => objects.filter((each) => !this.#isForeign(each))));
    const needs = new Set(groups.flatMap((group) => [...group.needs]));
    // The cast is safe, because it follows a check of the kind.
    const isKept = ({ object }: ManifestObject) =>
      own.has(object) || commonKinds.test(object.kind ?? "") || needs.has(nameOf(object)) ||
      object.kind === "Node" && hasRealNodes ||
      // A volume without a claim may get one that a new pod brings.
      object.kind === "PersistentVolume" && (object as PersistentVolume).spec?.claimRef === undefined;
    const restored = cluster.restored.filter(isKept);
    if (!hasRealNodes) return { ...cluster, restored };
    const others = this.#groups.flatMap(({ pods }) => pods.filter((pod) => !own.has(pod)));
    return { ...cluster, restored, request: withoutRoomOf(others, cluster.request) };
  }

  /** A pod that nothing in a run would replace cannot be followed there, and would stop a drain. */
  #isForeign(object: KubeObject): boolean {
    return object.kind === "Pod" && controllerOf(this.#pods.get(nameOf(object))?.metadata)?.apiVersion !== "apps/v1";
  }

  #preemptibleBy(groups: readonly WorkloadGroup[]): WorkloadGroup[] {
    const priorityOf = (pod: Pod) => this.#pods.get(nameOf(pod))?.spec?.priority ?? 0;
    const highest = groups.flatMap(({ pods }) => pods).reduce(
      (most, pod) => Math.max(most, priorityOf(pod)),
      -Infinity,
    );
    return this.#groups.filter(({ pods }) => pods.some((pod) => priorityOf(pod) < highest));
  }
}

function withoutRoomOf(pods: readonly Pod[], request: ClusterDescription["request"]): ClusterDescription["request"] {
  const byNode = Map.groupBy(pods, ({ spec }) => spec?.nodeName);
  const nodes = nodesOf(request).map((node, i) => {
    const left = remainderOf(resourcesOf(node), sumOf(byNode.get(node.metadata?.name)?.map(requestsOf) ?? []));
    const resources = Object.keys(node.status?.allocatable ?? {})
      .map((name) => [name, `${left[name] ?? 0}${name === "cpu" ? "m" : ""}`]);
    const options = { resources: Object.fromEntries(resources) };
    return { isHollow: false, labels: {}, taints: [], ...request.nodes?.[i], options };
  });
  return { ...request, nodes };
}
