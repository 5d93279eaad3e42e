/** Finds the gang and the queue of a pod, as Kubernetes, Volcano, coscheduling and Kueue each write them. */
import type { Pod } from "../../api/gen/types.ts";
import { getPath, items, text } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { controllerOf } from "../../api/pods.ts";
import { defineResource, podGroups, podGroupsV1beta1, type ResourceInfo } from "../../api/resources.ts";

export const gangSystems = ["kubernetes", "volcano", "coscheduling", "kueue"] as const;
export type GangSystem = typeof gangSystems[number];

/** The resource that describes each system's gangs, in the versions to try. */
export const gangResources: Readonly<Record<GangSystem, readonly ResourceInfo[]>> = {
  kubernetes: [podGroupsV1beta1, podGroups],
  volcano: [defineResource("scheduling.volcano.sh", "v1beta1", "PodGroup", "podgroups")],
  coscheduling: [defineResource("scheduling.x-k8s.io", "v1alpha1", "PodGroup", "podgroups")],
  kueue: ["v1beta2", "v1beta1"].map((version) => defineResource("kueue.x-k8s.io", version, "Workload", "workloads")),
};

/** Returns the system whose gangs an object describes, in any version of its API. */
export function gangSystemOf({ apiVersion, kind }: Readonly<KubeObject>): GangSystem | undefined {
  return gangSystems.find((system) =>
    gangResources[system].some((info) => info.kind === kind && apiVersion?.startsWith(`${info.group}/`))
  );
}

/** The facts about a gang that its pod carries. */
export interface GangReference {
  readonly system: GangSystem;
  readonly namespace: string;
  /** It is undefined if only the pod's owner can lead to a gang. */
  readonly name: string | undefined;
  /** The UID of what would own the pod's Workload: its controller, or the pod itself. */
  readonly ownerUid: string | undefined;
  readonly created: string;
  readonly minPods: number | undefined;
  readonly queue: string;
}

export function gangReferenceOf({ metadata, spec }: Readonly<Pod>): GangReference {
  const marks = { ...metadata?.annotations, ...metadata?.labels };
  const first = (...keys: string[]) => keys.map((key) => marks[key]).find(Boolean);
  const owner = controllerOf(metadata);
  // Kueue admits the pods of a Deployment one by one, and marks those as managed.
  const isManaged = "kueue.x-k8s.io/managed" in marks;
  const isOfAdmittedJob = "kueue.x-k8s.io/podset" in marks && !isManaged;
  const names = {
    kubernetes: spec?.schedulingGroup?.podGroupName,
    volcano: first("scheduling.k8s.io/group-name", "scheduling.volcano.sh/group-name"),
    coscheduling: first("scheduling.x-k8s.io/pod-group"),
    kueue: first("kueue.x-k8s.io/pod-group-name", "kueue.x-k8s.io/workload") ??
      (isOfAdmittedJob ? owner?.name : undefined),
  };
  const system = gangSystems.find((each) => names[each]) ?? "kueue";
  return {
    system,
    namespace: metadata?.namespace ?? "",
    name: names[system],
    ownerUid: isManaged ? metadata?.uid : owner?.uid,
    created: metadata?.creationTimestamp ?? "",
    minPods: countOf(first("kueue.x-k8s.io/pod-group-total-count", "scheduling.volcano.sh/group-min-member")),
    queue: first(
      "kueue.x-k8s.io/queue-name",
      "kueue.x-k8s.io/local-queue-name",
      "volcano.sh/queue-name",
      "scheduling.volcano.sh/queue-name",
    ) ?? "",
  };
}

function countOf(value: unknown): number | undefined {
  return Number.isSafeInteger(Number(value)) && Number(value) > 0 ? Number(value) : undefined;
}

export interface RecordedGang {
  /** It is unique in the trace. */
  readonly name: string;
  readonly minPods: number | undefined;
  readonly queue: string;
  /** When the job entered a queue that creates its pods only on admission, in Unix milliseconds. */
  readonly submittedMs?: number | undefined;
}

interface GangObject extends RecordedGang {
  readonly created: string;
  readonly isOver: boolean;
}

function minPodsOf(spec: unknown): number {
  const podSets = items(getPath(spec, "podSets")).map((set) => getPath(set, "minCount") ?? getPath(set, "count") ?? 1);
  const given = getPath(spec, "minMember") ?? getPath(spec, "schedulingPolicy", "gang", "minCount");
  return countOf(given ?? podSets.reduce((sum: number, count) => sum + Number(count), 0)) ?? 1;
}

/** Remembers PodGroups and Workloads, also after their deletion. */
export class RecordedGangs {
  /** A name may be used again, so each has its objects by UID, from the oldest. */
  readonly #byName = new Map<string, Map<string, GangObject>>();
  readonly #byOwner = new Map<string, GangObject>();
  readonly #usesOfName = new Map<string, number>();

  /** @param seenMs when a watch showed the object, or undefined if it was listed */
  add(system: GangSystem, object: Readonly<KubeObject>, seenMs?: number): void {
    const { namespace, name, uid = "", creationTimestamp: created = "", ownerReferences = [] } = object.metadata ?? {};
    const versions = this.#byName.getOrInsert(`${system} ${namespace}/${name}`, new Map());
    const before = versions.get(uid);
    // A PodGroup without an owner was written by hand, perhaps long before its job.
    const isSubmission = system === "kueue" || system === "volcano" && /Job$/.test(ownerReferences[0]?.kind ?? "");
    const gang = {
      name: before?.name ?? this.#uniqueName(`${namespace}.${name}`),
      created,
      minPods: minPodsOf(getPath(object, "spec")),
      queue: text(getPath(object, "spec", "queue") ?? getPath(object, "spec", "queueName")),
      submittedMs: isSubmission ? before?.submittedMs ?? seenMs ?? (Date.parse(created) || undefined) : undefined,
      isOver: /^(Completed|Finished|Failed)$/.test(text(getPath(object, "status", "phase"))) ||
        items(getPath(object, "status", "conditions")).some((each) => getPath(each, "type") === "Finished"),
    };
    versions.set(uid, gang);
    if (system === "kueue") { for (const owner of ownerReferences) this.#byOwner.set(owner.uid, gang); }
  }

  #uniqueName(name: string): string {
    const uses = (this.#usesOfName.get(name) ?? 0) + 1;
    this.#usesOfName.set(name, uses);
    return uses === 1 ? name : `${name}#${uses}`;
  }

  gangOf({ system, namespace, name, ownerUid = "", created, minPods, queue }: GangReference): RecordedGang | undefined {
    const named = [...this.#byName.get(`${system} ${namespace}/${name}`)?.values() ?? []];
    const workload = this.#byOwner.get(ownerUid);
    const found = named.findLast((each) => each.created <= created) ?? named[0] ?? workload;
    if (found === undefined) return name === undefined ? undefined : { name: `${namespace}.${name}`, minPods, queue };
    // Kueue may admit a job whose gang another system places.
    const submittedMs = found.submittedMs ?? workload?.submittedMs;
    return { ...found, queue: workload?.queue || found.queue || queue, submittedMs };
  }

  /** Counts the jobs that have not ended, and that none of the pods belongs to. */
  countWithoutPods(pods: readonly GangReference[]): number {
    const used = new Set(pods.flatMap((pod) => [this.gangOf(pod)?.name, this.#byOwner.get(pod.ownerUid ?? "")?.name]));
    return this.#byName.values().flatMap((each) => each.values())
      .filter(({ name, isOver }) => !isOver && !used.has(name)).toArray().length;
  }
}
