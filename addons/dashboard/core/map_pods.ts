import type { ContainerStatus, Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isMirrorPod, isPodReady, isPodTerminal } from "../../../api/pods.ts";

/** A pod as the map draws it. */
export interface MapPod {
  readonly name: string;
  readonly namespace: string;
  readonly node: string;
  /** The name of its workload. */
  readonly owner: string;
  /** Such as `v2`, or "" if it has none. */
  readonly revision: string;
  /** An index into the map's colours. Each workload has two, which its revisions take in turn. */
  readonly colour: number;
  readonly state: "ready" | "starting" | "notReady" | "ending";
  /** Only a demo has the remaining fields. The status is a word such as `CrashLoopBackOff` or `Completed`. */
  readonly status?: string;
  readonly hasEnded?: boolean;
  readonly restarts?: number;
  readonly ip?: string | undefined;
  readonly cpuMillis?: number;
  readonly isNotModelled?: boolean;
}

export const mapColours = 8;

/** Returns why a pod's containers do not run, or else its phase. */
export function statusOf({ metadata, status }: Readonly<Pod>): string {
  if (metadata?.deletionTimestamp !== undefined) return "Terminating";
  if (status?.phase === "Succeeded") return "Completed";
  const reasonOf = (statuses: readonly ContainerStatus[] = []) =>
    statuses.map(({ state }) => state?.waiting?.reason ?? state?.terminated?.reason)
      .find((reason) => reason !== undefined && reason !== "Completed" && reason !== "PodInitializing");
  const ofInit = reasonOf(status?.initContainerStatuses);
  return status?.reason ?? (ofInit && `Init:${ofInit}`) ?? reasonOf(status?.containerStatuses) ?? status?.phase ??
    "Pending";
}

function stateOf(pod: Readonly<Pod>): MapPod["state"] {
  if (pod.metadata?.deletionTimestamp !== undefined) return "ending";
  if (isPodReady(pod)) return "ready";
  return pod.status?.phase === "Running" ? "notReady" : "starting";
}

/** A rollback gives an old ReplicaSet a new revision, which would make its untouched pods look upgraded. */
function firstRevisionOf({ metadata }: KubeObject): string | undefined {
  const annotations = metadata?.annotations ?? {};
  return annotations["deployment.kubernetes.io/revision-history"]?.split(",")[0] ||
    annotations["deployment.kubernetes.io/revision"];
}

/** @param colourOf gives each workload a number that stays the same while others come and go */
export function mapPodsOf(
  pods: readonly Readonly<Pod>[],
  replicaSets: readonly KubeObject[],
  { showsSystem, showsEnded = false, colourOf }: {
    showsSystem: boolean;
    showsEnded?: boolean;
    colourOf(owner: string): number;
  },
): MapPod[] {
  const revisions = new Map(replicaSets.map((each) => [each.metadata?.uid, firstRevisionOf(each)]));
  const isShown = (pod: Readonly<Pod>) =>
    (showsEnded || !isPodTerminal(pod)) &&
    (showsSystem || !isMirrorPod(pod) && !pod.metadata?.namespace?.startsWith("kube-"));
  return pods.filter(isShown).map((pod): MapPod => {
    const { name = "", namespace = "", labels = {}, ownerReferences: [reference] = [] } = pod.metadata ?? {};
    const hash = labels["pod-template-hash"] ?? labels["controller-revision-hash"] ?? "";
    const owner = reference === undefined || reference.kind === "Node"
      ? name
      : reference.name.replace(`-${hash || "\0"}`, "");
    const number = revisions.get(reference?.uid);
    const turn = Number(number ?? hash.charCodeAt(hash.length - 1)) - 1 || 0;
    return {
      name,
      namespace,
      owner,
      node: pod.spec?.nodeName ?? "",
      state: stateOf(pod),
      revision: number === undefined ? hash.slice(-3) : `v${number}`,
      colour: (2 * colourOf(`${namespace}/${owner}`) + turn % 2) % mapColours,
    };
  }).sort((a, b) =>
    b.owner.localeCompare(a.owner) || a.revision.localeCompare(b.revision) || a.name.localeCompare(b.name)
  );
}
