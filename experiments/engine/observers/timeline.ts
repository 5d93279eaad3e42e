/** Turns the changes of a cluster's objects into the events of a run's timeline. */
import type { Endpoint, EndpointSlice, Node, Pod } from "../../../api/gen/types.ts";
import { isMirrorPod, isPodReady, isPodTerminal, podCondition } from "../../../api/pods.ts";
import { parseTime } from "../../../api/time.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import type { LeaseObject } from "../../../client/mod.ts";
import { terminatedNodesOf } from "../../../cluster/host/faults/mod.ts";
import { type ClusterTimers, isReady } from "../../../cluster/model/mod.ts";
import type { Clock } from "../../../platform/mod.ts";
import { serviceOf } from "../../../proxy/mod.ts";
import { objectText } from "../../objects/objects.ts";
import * as causes from "../analysis/causes.ts";
import { isProbeObject } from "../clients/pod_probes.ts";
import type { EventName, TimelineEvent } from "../recording/rows.ts";
import { type ClusterView, dnsService, isDnsPod } from "./cluster_view.ts";

/** A write and its watch event may take this long without any fault. */
const leastWatchDelayMs = 500;

const nodeLeases = "kube-node-lease";

/** The lines of a log are stamped no more exactly than this. */
const promptMs = 100;

const controllerManagerLease = "lease/kube-system/kube-controller-manager";

/** The system's own pods and Services that a timeline shows. Real pods depend on the DNS and on the API's Service. */
type SystemObjects = "none" | "dependencies" | "all";

export class Timeline {
  /** The times are those of the monotonic clock. */
  readonly events: TimelineEvent[] = [];
  readonly #view: ClusterView;
  readonly #timers: ClusterTimers;
  readonly #clock: Clock;
  readonly #systemObjects: SystemObjects;
  /** When each Lease was last seen to be renewed, and by whom. */
  readonly #renewals = new Map<string, { readonly atMs: number; readonly holder: string }>();
  /** The ready endpoints of each Service, by the name of their pod or else by their address. */
  readonly #readyEndpoints = new Map<string, ReadonlyMap<string, Endpoint>>();
  /** When each node became NotReady, and got each of its NoExecute taints. */
  readonly #nodeTimes = new Map<string, { notReadyAtMs?: number; readonly taintedAtMs: Map<string, number> }>();
  /** When a lost node was last tainted in each zone. */
  readonly #zoneTaintedAtMs = new Map<string, number>();
  readonly #nodeDeletedAtMs = new Map<string, number>();
  /** When the pod of each claim was deleted from a lost node, until the next one starts. */
  readonly #claimAbandonedAtMs = new Map<string, number>();
  #controllerManagerElectedAtMs: number | undefined;
  onEvent: (event: TimelineEvent) => void = () => {};

  constructor(
    view: ClusterView,
    timers: ClusterTimers,
    clock: Clock,
    { systemObjects, bootMs = 0 }: { systemObjects: SystemObjects; bootMs?: number | undefined },
  ) {
    this.#view = view;
    this.#timers = timers;
    this.#clock = clock;
    this.#systemObjects = systemObjects;
    const initial = new Set(view.nodes.list());
    view.nodes.subscribe({
      added: (node) => {
        if (initial.delete(node) || !view.nodes.hasSynced || isProbeObject(node)) return;
        const isBack = this.#nodeDeletedAtMs.delete(node.metadata?.name ?? "");
        const boot = bootMs > 0 ? `; the autoscaler's machines boot in ${causes.timerText(bootMs)}` : "";
        this.add("registered", objectText("node", node.metadata), `by its kubelet${isBack ? ", again" : ""}${boot}`);
      },
      updated: (old, node) => isProbeObject(node) || this.#nodeChanged(old, node),
      deleted: (node) => isProbeObject(node) || this.#nodeDeleted(node),
    });
    view.pods.subscribe({
      added: (pod) => this.#podChanged({}, pod),
      updated: (old, pod) => this.#podChanged(old, pod),
      deleted: (pod) => this.#podDeleted(pod),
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

  /** Says of the events of a fault or a healing, from the one at `index` on, that it is only now in full effect. */
  noteInEffect(name: "fault" | "healed", index: number): void {
    for (const [i, event] of this.events.slice(index).entries()) {
      const tookMs = Math.round(this.#clock.monotonic() - event.atMs);
      if (event.event === name && tookMs > promptMs) this.events[index + i] = { ...event, tookMs };
    }
  }

  /** Returns when a node's last heartbeat was seen. */
  heartbeatOf(node: string): number | undefined {
    return this.#renewals.get(`${nodeLeases}/${node}`)?.atMs;
  }

  #since(atMs: number | undefined): number | undefined {
    return atMs === undefined ? undefined : this.#clock.monotonic() - atMs;
  }

  #nodeChanged(old: Readonly<Node>, node: Readonly<Node>): void {
    const { name = "" } = node.metadata ?? {};
    const object = objectText("node", node.metadata);
    const times = this.#nodeTimes.getOrInsertComputed(name, () => ({ taintedAtMs: new Map() }));
    const readiness = ({ status }: Readonly<Node>) => status?.conditions?.find(({ type }) => type === "Ready");
    if (isReady(old) && !isReady(node)) {
      times.notReadyAtMs = this.#clock.monotonic();
      if (readiness(node)?.status === "Unknown") this.#nodeFellSilent(object, this.heartbeatOf(name));
      else this.add("NotReady", object, `its kubelet says: ${readiness(node)?.message}`);
    } else if (!isReady(old) && isReady(node)) {
      this.add("Ready", object, `its kubelet reports ${readiness(old)?.status === "Unknown" ? "again" : "it ready"}`);
    }
    for (const { key, effect } of node.spec?.taints ?? []) {
      if (effect !== "NoExecute" || old.spec?.taints?.some((each) => each.key === key && each.effect === effect)) {
        continue;
      }
      const zone = this.#view.zoneOf(name);
      const waitedMs = this.#since(times.notReadyAtMs);
      const sinceOtherMs = this.#since(this.#zoneTaintedAtMs.get(zone));
      this.add("tainted", object, causes.ofTaint(key, this.#timers, { waitedMs, sinceOtherMs }));
      times.taintedAtMs.set(key, this.#clock.monotonic());
      if (causes.isLostNodeTaint(key)) this.#zoneTaintedAtMs.set(zone, this.#clock.monotonic());
    }
  }

  #nodeDeleted({ metadata }: Readonly<Node>): void {
    const name = metadata?.name ?? "";
    this.#nodeTimes.delete(name);
    this.#nodeDeletedAtMs.set(name, this.#clock.monotonic());
    const isTerminated = terminatedNodesOf(this.#view.faults).has(name);
    this.add("deleted", objectText("node", metadata), causes.ofNodeDeletion(this.#timers, isTerminated));
  }

  #podDeleted(pod: Readonly<Pod>): void {
    const orphanedMs = this.#since(this.#nodeDeletedAtMs.get(pod.spec?.nodeName ?? ""));
    if (orphanedMs !== undefined || this.#isNodeLost(pod)) {
      for (const key of claimKeysOf(pod)) this.#claimAbandonedAtMs.set(key, this.#clock.monotonic());
    }
    const cause = orphanedMs === undefined
      ? causes.ofDeletion(pod, this.#isNodeLost(pod))
      : causes.ofOrphanDeletion(this.#timers, orphanedMs);
    this.#podEvent(pod, "deleted", cause);
  }

  #nodeFellSilent(object: string, heartbeatAtMs: number | undefined): void {
    if (heartbeatAtMs !== undefined) {
      this.add("last heartbeat", object, causes.ofHeartbeat(this.#timers), heartbeatAtMs);
    }
    const silenceMs = this.#since(heartbeatAtMs);
    const sinceElectionMs = this.#since(this.#controllerManagerElectedAtMs);
    this.add("NotReady", object, causes.ofNotReady(this.#timers, { silenceMs, sinceElectionMs }));
  }

  #podEvent(pod: Readonly<Pod>, event: EventName, cause: string): void {
    if (isMirrorPod(pod) || isProbeObject(pod)) return;
    if (this.#isShown(pod.metadata?.namespace === "kube-system", isDnsPod(pod))) {
      this.add(event, objectText("pod", pod.metadata), cause);
    }
  }

  #isShown(isOfSystem: boolean, isDependency: boolean): boolean {
    return !isOfSystem || this.#systemObjects === "all" || this.#systemObjects === "dependencies" && isDependency;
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
    if (started !== undefined) {
      const before = old.status?.containerStatuses?.find(({ name }) => name === started.name);
      const cause = causes.ofStart(started, before, this.#view.faults.powerLostAtMs[node ?? ""]);
      const claims = claimKeysOf(pod);
      const waitedMs = Math.min(...claims.map((key) => this.#since(this.#claimAbandonedAtMs.get(key)) ?? Infinity));
      for (const key of claims) this.#claimAbandonedAtMs.delete(key);
      this.#podEvent(pod, "started", cause + causes.ofVolumeWait(waitedMs));
    }
    if (pod.metadata?.deletionTimestamp !== undefined) {
      if (old.metadata?.deletionTimestamp !== undefined || isPodTerminal(old)) return;
      const disruption = podCondition(pod, "DisruptionTarget");
      if (disruption?.status !== "True") {
        return this.#podEvent(pod, "terminating", "its controller or a user deleted it");
      }
      const { taintedAtMs } = this.#nodeTimes.get(node ?? "") ?? {};
      const taints = (this.#view.nodes.get(node ?? "")?.spec?.taints ?? [])
        .filter(({ effect }) => effect === "NoExecute")
        .map((taint) => ({ taint, ageMs: this.#since(taintedAtMs?.get(taint.key)) }));
      this.#podEvent(pod, "evicted", causes.ofEviction(pod, disruption, taints, this.#timers));
    } else if (isPodReady(pod) && !isPodReady(old)) this.#podEvent(pod, "Ready", causes.ofReadiness(old, pod));
    else if (isPodReady(old) && !isPodReady(pod)) {
      this.#podEvent(pod, "unready", causes.ofUnreadiness(old, pod, this.#isNodeLost(pod)));
    }
  }

  #sliceChanged(slice: Readonly<EndpointSlice>): void {
    const key = serviceOf(slice);
    const [namespace = "", name = ""] = key.split("/");
    const all = new Map(
      this.#view.endpointsOf(key).map((each) => [each.targetRef?.name ?? each.addresses[0] ?? "", each]),
    );
    const ready = new Map([...all].filter(([, { conditions }]) => conditions?.ready !== false));
    const before = this.#readyEndpoints.get(key) ?? new Map<string, Endpoint>();
    this.#readyEndpoints.set(key, ready);
    const isApi = key === "default/kubernetes";
    const isDns = namespace === dnsService.namespace && name === dnsService.name;
    if (!this.#isShown(isApi || namespace === "kube-system", isApi || isDns)) return;
    // With publishNotReadyAddresses, an endpoint is ready although its pod is not.
    const isUnready = ({ conditions }: Endpoint) => conditions?.serving === false;
    const add = (event: EventName, changes: readonly string[]) => {
      if (changes.length === 0) return;
      const unready = [...ready.values()].filter(isUnready).length;
      const published = unready === 0 ? "" : ` of ${ready.size} published`;
      const cause = `${changes.join(", ")}; ${ready.size - unready} ready${published}`;
      this.add(event, objectText("service", { namespace, name }), cause);
    };
    const removed = [...before].filter(([id]) => !ready.has(id));
    const added = [...ready].filter(([id]) => !before.has(id));
    if (this.#view.hasSelector(key)) {
      add("endpoints removed", podCounts(removed.map(([id]) => this.#whyRemoved(`${namespace}/${id}`, all.get(id)))));
      add("endpoints added", podCounts(added.map(([, each]) => isUnready(each) ? "published" : "ready")));
    } else {
      const names = (changed: typeof added) =>
        changed.slice(0, 3).map(([id]) => id).join(", ") + (changed.length > 3 ? ", ..." : "");
      add("endpoints removed", removed.length === 0 ? [] : [`its endpoints were rewritten without ${names(removed)}`]);
      add("endpoints added", added.length === 0 ? [] : [`its endpoints were rewritten with ${names(added)}`]);
    }
  }

  /** @param endpoint the pod's endpoint, if it is still listed */
  #whyRemoved(podKey: string, endpoint: Endpoint | undefined): string {
    if (endpoint !== undefined) return endpoint.conditions?.terminating ? "terminating" : "unready";
    return this.#view.pods.get(podKey) === undefined ? "gone" : "no longer listed";
  }

  /** Returns for how long a hung watch has held a renewal back, unless its age may be due to a wrong clock. */
  #delayMsOf({ renewTime = "", leaseDurationSeconds = 0 }: NonNullable<LeaseObject["spec"]>): number {
    if (this.#view.faults.faults.some(({ clocks = [] }) => clocks.length > 0)) return 0;
    const ageMs = this.#clock.now() - (parseTime(renewTime) ?? Infinity);
    return ageMs > leastWatchDelayMs && ageMs < 1_000 * leaseDurationSeconds ? ageMs : 0;
  }

  #leaseChanged(old: Readonly<LeaseObject>, { metadata = {}, spec = {} }: Readonly<LeaseObject>): void {
    const key = `${metadata.namespace}/${metadata.name}`;
    const holder = spec.holderIdentity ?? "";
    if (holder === "" || spec.renewTime === old.spec?.renewTime) return;
    // A node's Lease from the first list was renewed at some earlier time.
    if (metadata.namespace === nodeLeases && old.spec === undefined) return;
    const last = this.#renewals.get(key);
    const isElection = metadata.namespace !== nodeLeases &&
      metadata.labels?.["apiserver.kubernetes.io/identity"] === undefined;
    const atMs = this.#clock.monotonic() - (isElection ? this.#delayMsOf(spec) : 0);
    this.#renewals.set(key, { atMs, holder });
    if (!isElection || last === undefined || (last.holder === holder && spec.acquireTime === old.spec?.acquireTime)) {
      return;
    }
    const object = objectText("lease", metadata);
    this.add("last renewal", object, `by ${last.holder}`, last.atMs);
    const evidence = { holder, object, before: old.spec ?? {}, waitedMs: atMs - last.atMs };
    this.add("leader elected", object, causes.ofLeaseElection(this.#timers, evidence), atMs);
    if (object === controllerManagerLease) this.#controllerManagerElectedAtMs = this.#clock.monotonic();
  }
}

/** Counts pods by their state, as in `2 pods are unready`. */
function podCounts(states: readonly string[]): string[] {
  return [...Map.groupBy(states, (state) => state)].map(([state, { length }]) =>
    `${length === 1 ? "a pod is" : `${length} pods are`} ${state}`
  );
}
