/** Tells of the changes of nodes, pods and Services, and names the controller that made each. */
import { type Actor, actors } from "../../addons/dashboard/core/account.ts";
import type { ServiceView } from "../../addons/dashboard/demo_types.ts";
import type { Pod, V2HorizontalPodAutoscaler } from "../../api/gen/types.ts";
import { controllerOf, isMirrorPod, podCondition } from "../../api/pods.ts";
import { isReady } from "../../cluster/model/mod.ts";
import type { ClusterView } from "../engine/observers/cluster_view.ts";
import type { TimelineEvent } from "../engine/recording/rows.ts";
import type { Narrator } from "./narrator.ts";
import { workloadOf } from "./story_symptoms.ts";

/** The reasons of a pod's DisruptionTarget condition name the component that evicts it. */
const evictors: Readonly<Record<string, Actor>> = {
  DeletionByTaintManager: "taints",
  EvictionByEvictionAPI: "eviction",
  PreemptionByScheduler: "scheduler",
  TerminationByKubelet: "kubelet",
};

export class StoryEvents {
  readonly #view: ClusterView;
  readonly #narrator: Narrator;
  /** The lost nodes on which each Service lists a pod. */
  readonly #listedLostNodes = new Map<string, ReadonlySet<string>>();
  #checkedAtMs = 0;

  constructor(view: ClusterView, narrator: Narrator) {
    this.#view = view;
    this.#narrator = narrator;
  }

  /** @param heartbeatAtMs when the node's last heartbeat was seen */
  node({ atMs, event }: TimelineEvent, name: string, heartbeatAtMs: number | undefined): void {
    const narrator = this.#narrator;
    if (event === "Ready") {
      narrator.say(atMs, { sentence: "nodeReady", values: [name], tone: "good", actor: "kubelet" });
      if (narrator.incident !== null) narrator.disturb(atMs);
    }
    if (event !== "NotReady") return;
    const condition = this.#view.nodes.get(name)?.status?.conditions?.find(({ type }) => type === "Ready");
    const isSilent = condition?.status === "Unknown";
    const incident = narrator.disturb(atMs);
    incident.notReadyNodes.add(name);
    narrator.endSilence(name);
    if (!isSilent || heartbeatAtMs === undefined) {
      narrator.say(atMs, { sentence: "notReady", values: [name], tone: "bad", actor: isSilent ? "nodes" : "kubelet" });
      return;
    }
    const silenceMs = atMs - heartbeatAtMs;
    const values = [name, Math.round(silenceMs / 1_000)];
    narrator.say(atMs, { sentence: "notReadyAfter", values, tone: "bad", actor: "nodes" });
    incident.silentNode ??= { name, atMs, silenceMs };
  }

  controllersTakenOver(atMs: number, holder: string): void {
    this.#narrator.say(atMs, { sentence: "tookOver", values: [holder], tone: "warn" });
    if (this.#narrator.incident !== null) this.#narrator.disturb(atMs).takeovers.push(atMs);
  }

  podCreated(atMs: number, pod: Readonly<Pod>): void {
    if (isMirrorPod(pod) || pod.metadata?.namespace === "kube-system") return;
    const kind = controllerOf(pod.metadata)?.kind ?? "";
    // The cast is safe, because the kind is a key of the table.
    const actor = Object.hasOwn(actors, kind) ? kind as Actor : undefined;
    this.#narrator.pod(atMs, "created", workloadOf(pod) ?? "", actor);
    // A Job's pod may complete without ever having been ready.
    if (kind !== "Job") this.#narrator.incident?.newPods.set(pod.metadata?.uid ?? "", isReady(pod));
  }

  pod({ atMs, event }: TimelineEvent, pod: Readonly<Pod>): void {
    const narrator = this.#narrator;
    const owner = workloadOf(pod) ?? "";
    const { uid = "" } = pod.metadata ?? {};
    const node = this.#view.nodes.get(pod.spec?.nodeName ?? "");
    switch (event) {
      case "terminating":
        return narrator.pod(atMs, "terminating", owner);
      case "unschedulable":
        return narrator.pod(atMs, "unschedulable", owner, "scheduler");
      case "scheduled":
        // A pod that names its node from the start gets this condition only later, from its kubelet.
        return narrator.pod(atMs, "scheduled", owner, podCondition(pod, "PodScheduled") && "scheduler");
      case "unready":
        return narrator.pod(atMs, "unready", owner, node !== undefined && !isReady(node) ? "nodes" : "kubelet");
      case "Ready":
        if (narrator.incident?.newPods.has(uid)) narrator.incident.newPods.set(uid, true);
        return narrator.pod(atMs, "podReady", owner, "kubelet");
      case "evicted": {
        const actor = evictors[podCondition(pod, "DisruptionTarget")?.reason ?? ""];
        const { silentNode } = narrator.disturb(atMs);
        if (actor === "taints" && silentNode && silentNode.name === pod.spec?.nodeName) {
          silentNode.evictionMs ??= atMs - silentNode.atMs;
        }
        return narrator.pod(atMs, "evicted", owner, actor);
      }
    }
  }

  autoscaler(atMs: number, old: Readonly<V2HorizontalPodAutoscaler>, now: Readonly<V2HorizontalPodAutoscaler>): void {
    const { currentReplicas = 0, desiredReplicas = 0, lastScaleTime } = now.status ?? {};
    if (lastScaleTime === old.status?.lastScaleTime || currentReplicas === desiredReplicas) return;
    const name = now.spec?.scaleTargetRef.name ?? "";
    const narrator = this.#narrator;
    narrator.say(atMs, { sentence: "scaled", values: [name, desiredReplicas], tone: "plain", actor: "autoscaler" });
    const { scalings } = narrator.disturb(atMs);
    scalings.set(name, { from: scalings.get(name)?.from ?? currentReplicas, to: desiredReplicas });
  }

  /** Tells when a Service lists a pod on a lost node, since requests go to that pod for as long as it does. */
  services(nowMs: number, services: readonly ServiceView[], lostNodes: ReadonlyMap<string, unknown>): void {
    const narrator = this.#narrator;
    const elapsedMs = nowMs - this.#checkedAtMs;
    this.#checkedAtMs = nowMs;
    for (const { namespace, name, pods } of services) {
      const nodes = pods.map((pod) => this.#view.pods.get(`${namespace}/${pod}`)?.spec?.nodeName ?? "");
      const listed = new Set(nodes.filter((node) => lostNodes.has(node)));
      const before = this.#listedLostNodes.get(`${namespace}/${name}`) ?? new Set();
      this.#listedLostNodes.set(`${namespace}/${name}`, listed);
      for (const node of listed.difference(before)) {
        narrator.say(nowMs, { sentence: "listsLostPod", values: [name, node], tone: "warn" });
      }
      for (const node of before.difference(new Set(nodes))) {
        const actor = this.#view.hasSelector(`${namespace}/${name}`) ? "endpoints" : undefined;
        narrator.say(nowMs, { sentence: "dropsLostPod", values: [name, node], tone: "good", actor });
      }
      if (listed.size === 0 || before.size === 0) continue;
      const { lostPodMs } = narrator.disturb(nowMs);
      lostPodMs.set(name, (lostPodMs.get(name) ?? 0) + elapsedMs);
    }
  }
}
