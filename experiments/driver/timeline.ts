/** Turns the changes of a cluster's objects into the events of a run's timeline. */
import type { EndpointSlice, Node, Pod } from "../../api/gen/types.ts";
import { isMirrorPod, isPodReady, isPodTerminal, podCondition } from "../../api/pods.ts";
import type { LeaseObject } from "../../client/mod.ts";
import { type ClusterTimers, isReady } from "../../cluster/model/mod.ts";
import type { Clock } from "../../platform/mod.ts";
import { serviceOf } from "../../proxy/mod.ts";
import * as causes from "../analysis/causes.ts";
import type { EventName, TimelineEvent } from "../recording/rows.ts";
import { type ClusterView, objectText } from "./cluster_view.ts";

const nodeLeases = "kube-node-lease";

export class Timeline {
  /** The times are those of the monotonic clock. */
  readonly events: TimelineEvent[] = [];
  readonly #view: ClusterView;
  readonly #timers: ClusterTimers;
  readonly #clock: Clock;
  readonly #showsSystemPods: boolean;
  /** When each Lease was last seen to be renewed, and by whom. */
  readonly #renewals = new Map<string, { readonly atMs: number; readonly holder: string }>();
  readonly #readyEndpoints = new Map<string, ReadonlySet<string>>();
  onEvent: (event: TimelineEvent) => void = () => {};

  constructor(
    view: ClusterView,
    timers: ClusterTimers,
    clock: Clock,
    { showsSystemPods }: { showsSystemPods: boolean },
  ) {
    [this.#view, this.#timers, this.#clock, this.#showsSystemPods] = [view, timers, clock, showsSystemPods];
    view.nodes.subscribe({ updated: (old, node) => this.#nodeChanged(old, node) });
    view.pods.subscribe({
      added: (pod) => this.#podChanged({}, pod),
      updated: (old, pod) => this.#podChanged(old, pod),
      deleted: (pod) => this.#podEvent(pod, "deleted", causes.ofDeletion(pod, this.#isNodeLost(pod))),
    });
    const onSlice = (slice: Readonly<EndpointSlice>) => this.#sliceChanged(slice);
    view.slices.subscribe({ added: onSlice, updated: (_, slice) => onSlice(slice), deleted: onSlice });
    view.leases.subscribe({
      added: (lease) => this.#leaseChanged({}, lease),
      updated: (old, lease) => this.#leaseChanged(old, lease),
    });
  }

  add(event: EventName, object: string, cause: string, atMs = this.#clock.monotonic()): void {
    this.events.push({ atMs, event, object, cause });
    this.onEvent({ atMs, event, object, cause });
  }

  /** Returns when a node's last heartbeat was seen. */
  heartbeatOf(node: string): number | undefined {
    return this.#renewals.get(`${nodeLeases}/${node}`)?.atMs;
  }

  #nodeChanged(old: Readonly<Node>, node: Readonly<Node>): void {
    const object = objectText("node", node.metadata);
    if (isReady(old) && !isReady(node)) {
      const condition = node.status?.conditions?.find(({ type }) => type === "Ready");
      const heartbeat = this.#renewals.get(`${nodeLeases}/${node.metadata?.name}`);
      const isSilent = condition?.status === "Unknown";
      if (isSilent && heartbeat) this.add("last heartbeat", object, causes.ofHeartbeat(this.#timers), heartbeat.atMs);
      this.add(
        "NotReady",
        object,
        isSilent
          ? causes.ofNotReady(this.#timers, this.#clock.monotonic() - (heartbeat?.atMs ?? Infinity))
          : `its kubelet says: ${condition?.message}`,
      );
    } else if (!isReady(old) && isReady(node)) this.add("Ready", object, "its kubelet reports again");
    for (const { key, effect } of node.spec?.taints ?? []) {
      if (effect !== "NoExecute" || old.spec?.taints?.some((each) => each.key === key && each.effect === effect)) {
        continue;
      }
      this.add("tainted", object, causes.ofTaint(key, this.#timers));
    }
  }

  #podEvent(pod: Readonly<Pod>, event: EventName, cause: string): void {
    if (!isMirrorPod(pod) && this.#isShown(pod.metadata?.namespace)) {
      this.add(event, objectText("pod", pod.metadata), cause);
    }
  }

  #isShown(namespace: string | undefined): boolean {
    return this.#showsSystemPods || namespace !== "kube-system";
  }

  #isNodeLost({ spec }: Readonly<Pod>): boolean {
    const node = this.#view.nodes.get(spec?.nodeName ?? "");
    return node !== undefined && !isReady(node);
  }

  #podChanged(old: Readonly<Pod>, pod: Readonly<Pod>): void {
    const node = pod.spec?.nodeName;
    const whyPending = (each: Readonly<Pod>) => podCondition(each, "PodScheduled")?.message;
    if (!node && whyPending(pod) && !whyPending(old)) this.#podEvent(pod, "unschedulable", whyPending(pod) ?? "");
    if (node && !old.spec?.nodeName) this.#podEvent(pod, "scheduled", `to ${node}`);
    const running = ({ status }: Readonly<Pod>) =>
      status?.containerStatuses?.filter(({ state }) => state?.running) ?? [];
    const started = running(pod).find(({ containerID }) =>
      !running(old).some((each) => each.containerID === containerID)
    );
    if (started !== undefined) this.#podEvent(pod, "started", causes.ofStart(started.restartCount));
    if (pod.metadata?.deletionTimestamp !== undefined) {
      if (old.metadata?.deletionTimestamp !== undefined || isPodTerminal(old)) return;
      const disruption = podCondition(pod, "DisruptionTarget");
      if (disruption?.status !== "True") {
        return this.#podEvent(pod, "terminating", "its controller or a user deleted it");
      }
      const taints = this.#view.nodes.get(node ?? "")?.spec?.taints ?? [];
      this.#podEvent(pod, "evicted", causes.ofEviction(pod, disruption, taints, this.#timers));
    } else if (isPodReady(pod) && !isPodReady(old)) this.#podEvent(pod, "Ready", causes.ofReadiness(pod));
    else if (isPodReady(old) && !isPodReady(pod)) {
      this.#podEvent(pod, "unready", causes.ofUnreadiness(pod, this.#isNodeLost(pod)));
    }
  }

  #sliceChanged(slice: Readonly<EndpointSlice>): void {
    const key = serviceOf(slice);
    const [namespace = "", name = ""] = key.split("/");
    const now = new Set(
      this.#view.slices.byIndex("service", key).flatMap(({ endpoints }) => endpoints ?? [])
        .flatMap(({ conditions, targetRef }) => conditions?.ready === false ? [] : targetRef?.name ?? []),
    );
    const before = this.#readyEndpoints.get(key) ?? new Set<string>();
    this.#readyEndpoints.set(key, now);
    if (!this.#isShown(namespace)) return;
    const changes = [
      ["endpoints removed", before.difference(now), "unready or terminating"],
      ["endpoints added", now.difference(before), "ready"],
    ] as const;
    for (const [event, { size }, state] of changes) {
      const cause = `${size === 1 ? "a pod is" : `${size} pods are`} ${state}; ${now.size} ready`;
      if (size > 0) this.add(event, objectText("service", { namespace, name }), cause);
    }
  }

  #leaseChanged(old: Readonly<LeaseObject>, { metadata = {}, spec = {} }: Readonly<LeaseObject>): void {
    const [key, holder] = [`${metadata.namespace}/${metadata.name}`, spec.holderIdentity ?? ""];
    if (holder === "" || spec.renewTime === old.spec?.renewTime) return;
    // A node's Lease from the first list was renewed at some earlier time.
    if (metadata.namespace === nodeLeases && old.spec === undefined) return;
    const last = this.#renewals.get(key);
    this.#renewals.set(key, { atMs: this.#clock.monotonic(), holder });
    const isElection = metadata.namespace !== nodeLeases &&
      metadata.labels?.["apiserver.kubernetes.io/identity"] === undefined;
    if (!isElection || last === undefined || (last.holder === holder && spec.acquireTime === old.spec?.acquireTime)) {
      return;
    }
    const object = objectText("lease", metadata);
    this.add("last renewal", object, `by ${last.holder}`, last.atMs);
    this.add("leader elected", object, causes.ofLeaseElection(holder, metadata, old.spec ?? {}, this.#timers));
  }
}
