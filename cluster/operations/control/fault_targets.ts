/** The pods and nodes among which standing faults select, as the API and the kubelets report them. */
import { matchesFields, parseFieldSelector } from "../../../api/fields.ts";
import type { Node, Pod } from "../../../api/gen/types.ts";
import { matchesSelector, parseSelector } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { nodes, pods, type ResourceInfo } from "../../../api/resources.ts";
import { createInformer } from "../../../client/mod.ts";
import type { Informer, RestClient } from "../../../client/types.ts";
import { raceTimeout } from "../../../platform/async/mod.ts";
import type { Platform, Timer } from "../../../platform/mod.ts";
import type { TargetObjects } from "../../host/faults/mod.ts";
import { selectableFieldsOf } from "../../host/faults/mod.ts";
import { notReadyError } from "../../system/portable.ts";

/** A lookup waits this long for an informer to catch up with the API, and then fails. */
const catchUpMs = 2_000;
const catchUpRetryMs = 250;
/** The period in which a deleted pod is checked for processes that still run. */
const deletedCheckMs = 1_000;
/** A pod that a kubelet has announced is expected to appear in the API, or to have a process, within this time. */
const announcedMs = 30_000;

export interface TargetObjectDeps extends Pick<Platform, "clock" | "timers" | "random" | "log"> {
  readonly client: RestClient;
  /** Whether a pod still runs. A pod that is deleted by force does until its kubelet hears of it. */
  readonly hasProcesses?: (pod: Pod) => Promise<boolean>;
}

/** An informer that knows whether it is behind the API, as it is when its apiserver has lost its quorum. */
class CurrentInformer<T extends KubeObject> {
  readonly informer: Informer<T>;
  readonly #readVersion: () => Promise<string>;
  readonly #onCaughtUp: () => void;
  readonly #timers: Platform["timers"];
  readonly #stopped = new AbortController();
  /** Counts the calls of `catchUp`, and the last one that has been met. */
  #asked = 0;
  #met = 0;
  #patience: Promise<void> = Promise.resolve();

  constructor(info: ResourceInfo, options: { namespace?: string }, onCaughtUp: () => void, deps: TargetObjectDeps) {
    // Only a watch that sets `gatherMs` gets a bookmark at once, which shows that nothing of its kind has changed.
    this.informer = createInformer<T>(deps.client, info, { ...options, gatherMs: 0 }, deps);
    this.#readVersion = async () =>
      (await deps.client.list(info, { ...options, limit: 1 })).metadata.resourceVersion ?? "";
    this.#onCaughtUp = onCaughtUp;
    this.#timers = deps.timers;
    this.informer.start();
    this.catchUp();
  }

  catchUp(): void {
    const caughtUp = this.#reachPresent(++this.#asked).catch(() => {});
    this.#patience = raceTimeout(this.#timers, catchUpMs, caughtUp, () => {});
  }

  /** @throws CliError if the informer is still behind */
  async requireCurrent(): Promise<void> {
    await this.#patience;
    if (this.#met < this.#asked) throw notReadyError("the API does not respond");
  }

  stop(): void {
    this.#stopped.abort();
    this.informer.stop();
  }

  async #reachPresent(call: number): Promise<void> {
    await this.informer.synced;
    while (call === this.#asked) {
      if (await this.#readVersion().then((version) => this.informer.reaches(version), () => false)) {
        this.#met = Math.max(this.#met, call);
        return this.#onCaughtUp();
      }
      await this.#timers.sleep(catchUpRetryMs, this.#stopped.signal);
    }
  }
}

interface KnownPod {
  pod: Pod;
  isInApi: boolean;
  announced?: { readonly address: string; readonly atMs: number };
}

export class TargetObjectCache implements TargetObjects {
  readonly #deps: TargetObjectDeps;
  readonly #onChange: () => void;
  readonly #podsByNamespace = new Map<string, CurrentInformer<Pod & KubeObject>>();
  readonly #podsByUid = new Map<string, KnownPod>();
  /** The UID of the pod that a kubelet last announced at each address. An older pod's status may still show it. */
  readonly #addressOwners = new Map<string, string>();
  #nodes: CurrentInformer<Node & KubeObject> | undefined;
  #deletedCheck: Timer | null = null;
  #isClosed = false;

  constructor(onChange: () => void, deps: TargetObjectDeps) {
    this.#onChange = () => this.#isClosed || onChange();
    this.#deps = deps;
  }

  async nodes(labelSelector: string): Promise<Node[]> {
    this.#nodes ??= this.#watchNodes();
    const selector = parseSelector(labelSelector);
    await this.#nodes.requireCurrent();
    return this.#nodes.informer.list().filter(({ metadata }) => matchesSelector(selector, metadata?.labels));
  }

  async pods(namespace: string, selectors: { labelSelector?: string; fieldSelector?: string }): Promise<Pod[]> {
    await this.#podsByNamespace.getOrInsertComputed(namespace, () => this.#watchPods(namespace)).requireCurrent();
    const labels = parseSelector(selectors.labelSelector ?? "");
    const fields = parseFieldSelector(selectors.fieldSelector ?? "");
    const isSelected = ({ pod: { metadata = {} } }: KnownPod) =>
      metadata.namespace === namespace && matchesSelector(labels, metadata.labels) &&
      matchesFields(fields, (field) => field === "metadata.name" ? metadata.name ?? "" : "");
    return this.#podsByUid.values().filter(isSelected).map((known) => this.#withPresentAddress(known)).toArray()
      .sort((a, b) => (a.metadata?.name ?? "").localeCompare(b.metadata?.name ?? "", "en"));
  }

  announce(pod: Pod): void {
    const uid = pod.metadata?.uid ?? "";
    const address = pod.status?.podIP ?? "";
    if (!pod.spec?.hostNetwork) this.#addressOwners.set(address, uid);
    const known = this.#podsByUid.getOrInsert(uid, { pod, isInApi: false });
    known.announced = { address, atMs: this.#deps.clock.monotonic() };
    if (!known.isInApi) this.#scheduleDeletedCheck(deletedCheckMs);
  }

  catchUp(): void {
    for (const each of [this.#nodes, ...this.#podsByNamespace.values()]) each?.catchUp();
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    this.#deletedCheck?.cancel();
    for (const each of [this.#nodes, ...this.#podsByNamespace.values()]) each?.stop();
  }

  #withPresentAddress({ pod, announced }: KnownPod): Pod {
    const podIP = announced?.address ?? pod.status?.podIP;
    if (podIP === undefined) return pod;
    const owner = this.#addressOwners.get(podIP);
    const hasLostIt = owner !== undefined && owner !== pod.metadata?.uid;
    return { ...pod, status: hasLostIt ? { phase: "Pending" } : { ...pod.status, podIP } };
  }

  #watchNodes(): CurrentInformer<Node & KubeObject> {
    const watched = new CurrentInformer<Node & KubeObject>(nodes, {}, this.#onChange, this.#deps);
    const labelsOf = ({ metadata }: Readonly<Node>) => JSON.stringify(metadata?.labels);
    watched.informer.subscribe({
      added: this.#onChange,
      updated: (old, node) => labelsOf(old) === labelsOf(node) || this.#onChange(),
      deleted: this.#onChange,
    });
    return watched;
  }

  #watchPods(namespace: string): CurrentInformer<Pod & KubeObject> {
    const watched = new CurrentInformer<Pod & KubeObject>(pods, { namespace }, this.#onChange, this.#deps);
    const remove = ({ metadata }: Readonly<Pod>) => {
      const known = this.#podsByUid.get(metadata?.uid ?? "");
      if (known === undefined) return;
      known.isInApi = false;
      if (known.announced !== undefined) known.announced = { ...known.announced, atMs: -Infinity };
      this.#scheduleDeletedCheck(0);
    };
    const put = (object: Readonly<Pod>) => {
      const pod = selectableFieldsOf(object);
      const before = this.#podsByUid.get(pod.metadata?.uid ?? "");
      this.#podsByUid.set(pod.metadata?.uid ?? "", { ...before, pod, isInApi: true });
      if (JSON.stringify(before?.pod) !== JSON.stringify(pod)) this.#onChange();
    };
    watched.informer.subscribe({
      added: put,
      updated(old, pod) {
        if (old.metadata?.uid !== pod.metadata?.uid) remove(old);
        put(pod);
      },
      deleted: remove,
    });
    return watched;
  }

  #scheduleDeletedCheck(delayMs: number): void {
    if (this.#isClosed) return;
    this.#deletedCheck ??= this.#deps.timers.schedule(delayMs, async () => {
      await this.#forgetEndedPods();
      this.#deletedCheck = null;
      if (this.#podsByUid.values().some(({ isInApi }) => !isInApi)) this.#scheduleDeletedCheck(deletedCheckMs);
    });
  }

  async #forgetEndedPods(): Promise<void> {
    const { clock, hasProcesses } = this.#deps;
    for (const [uid, { pod, isInApi, announced }] of [...this.#podsByUid]) {
      if (isInApi || clock.monotonic() - (announced?.atMs ?? -Infinity) < announcedMs) continue;
      // A pod whose processes cannot be listed may still run, so it stays within its faults.
      const isSelectable = this.#podsByNamespace.has(pod.metadata?.namespace ?? "");
      if (isSelectable && await hasProcesses?.(pod).catch(() => true) || this.#podsByUid.get(uid)?.isInApi) continue;
      this.#podsByUid.delete(uid);
      if (announced !== undefined && this.#addressOwners.get(announced.address) === uid) {
        this.#addressOwners.delete(announced.address);
      }
      this.#onChange();
    }
  }
}
