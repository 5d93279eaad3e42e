import { renewalDelayMs } from "../base/aligned_delay.ts";
import { type Prng, prng } from "../base/prng.ts";
import type { KubeObject } from "../api/meta.ts";
import type { Lease, Node } from "../api/gen/types.ts";
import { leases, nodes } from "../api/resources.ts";
import { formatMicroTime } from "../api/time.ts";
import {
  atLeast,
  isAlreadyExists,
  isConflict,
  isNotFound,
  isOutage,
  nullIfNotFound,
  type RestClient,
} from "../client/mod.ts";
import type { Platform, Timer } from "../platform/mod.ts";
import {
  emptyStatusInput,
  type NodeDescription,
  nodeLabels,
  nodeObject,
  nodeStatus,
  nodeStatusDiffers,
  type NodeStatusInput,
} from "./core/node.ts";
import { retry } from "./retry.ts";
import * as limits from "./limits.ts";
import type { ClockSteps } from "../platform/clock_steps.ts";

type NodeObject = Node & KubeObject;
type LeaseObject = Lease & KubeObject;

const leaseNamespace = "kube-node-lease";
/** A heartbeat is late by up to this part of its interval, as upstream (component-helpers, apimachinery/lease). */
const heartbeatJitter = 0.04;

export interface NodeStatusDeps extends Pick<Platform, "clock" | "timers" | "random" | "log"> {
  /** The clock step detector. Each heartbeat polls it, so it needs no timer of its own. */
  readonly steps?: ClockSteps;
  readonly client: RestClient;
  /** Called after each write of the status, with null as `before` if it created the Node. */
  readonly onWritten: (before: Readonly<Node> | null, node: Readonly<Node>) => void;
}

export interface NodeStatusTimers {
  readonly heartbeatMs: number;
  /** The Lease's `leaseDurationSeconds`, in milliseconds. The node lifecycle controller has its own timeout. */
  readonly leaseDurationMs: number;
  /** The delay between registration and the first heartbeat. The default is none. */
  readonly firstBeatMs?: number;
  /** Sends heartbeats at fixed times of the wall clock, without jitter. */
  readonly alignsHeartbeats?: boolean;
  /** Sends the second heartbeat after a random part of the interval. */
  readonly hasRandomPhase?: boolean;
}

/** Registers the Node, keeps its status up to date and renews its Lease (KEP-589). */
export class NodeStatusManager {
  readonly registered: Promise<void>;
  readonly #node: NodeDescription;
  readonly #periods: NodeStatusTimers;
  readonly #deps: NodeStatusDeps;
  /** The heartbeats have a generator of their own, so that in a simulation nothing else can shift their phase. */
  readonly #jitter: Prng;
  readonly #abort = new AbortController();
  readonly #resolveRegistered: () => void;
  #current: Readonly<NodeObject> | null = null;
  #lease: LeaseObject | null = null;
  #timer: Timer | null = null;
  #reportedAtMs = -Infinity;
  #reporting = false;
  /** Whether the Node or the status has changed since the last report began. */
  #isReportDue = false;
  /** Whether the next report must read the Node first, because its watch cannot be trusted. */
  #mayBeStale = false;
  /** When the last two successful renewals of the Lease began, the older first. */
  #renewedAtMs: readonly [number, number] = [Infinity, Infinity];
  #statusInput: NodeStatusInput = emptyStatusInput;

  constructor(node: NodeDescription, periods: NodeStatusTimers, deps: NodeStatusDeps) {
    this.#node = node;
    this.#periods = periods;
    this.#deps = deps;
    this.#jitter = prng(deps.random.int(2 ** 32));
    const { promise, resolve } = Promise.withResolvers<void>();
    this.registered = promise;
    this.#resolveRegistered = resolve;
  }

  start(): void {
    void this.#register().then(() => {
      const { firstBeatMs = 0, hasRandomPhase = false } = this.#periods;
      const intervalFraction = hasRandomPhase ? this.#jitter.next() : 1;
      if (firstBeatMs === 0 || this.#abort.signal.aborted) return void this.#heartbeat(intervalFraction);
      this.#timer = this.#deps.timers.schedule(firstBeatMs, () => void this.#heartbeat(intervalFraction));
    });
  }

  stop(): void {
    this.#timer?.cancel();
    this.#abort.abort(new Error("the kubelet is stopping"));
  }

  /** Handles an update of the Node. A controller may have marked it not ready, which must be corrected. */
  nodeChanged(node: Readonly<NodeObject>): void {
    // An older version is either a late event or the result of a restore, and only a read can tell which.
    if (this.#isOlder(node)) this.#mayBeStale = true;
    else this.#current = node;
    void this.#report();
  }

  /** Handles the Node's deletion. As upstream, the node registers again only when the kubelet restarts. */
  nodeDeleted(): void {
    if (this.#current === null) return;
    this.#current = null;
    this.#deps.log.warn("the node was deleted: restart its kubelet to register it again", { node: this.#node.name });
  }

  /** The Node as last seen in the API, or null before registration and after deletion. */
  get registeredNode(): Readonly<Node> | null {
    return this.#current;
  }

  /** The registered Node or, if there is none, the Node that would be registered. */
  get node(): Readonly<Node> {
    return this.#current ?? nodeObject(this.#node, this.#deps.clock.now());
  }

  /** Updates the given parts of the node's status. */
  changed(news: Partial<NodeStatusInput>): void {
    this.#statusInput = { ...this.#statusInput, ...news };
    void this.#report();
  }

  /** Brings `node` up to date. It waits for the end of an outage, and leaves `node` as it is after any other failure. */
  refresh(): Promise<void> {
    return this.#retry(
      "read node",
      () => this.#readNode().catch((error) => isOutage(error) ? Promise.reject(error) : undefined),
    );
  }

  async #readNode(): Promise<void> {
    const known = this.#current;
    const node = await this.#deps.client.get<NodeObject>(nodes, this.#node.name).catch(nullIfNotFound);
    if (node !== null) this.#takeResponse(node, known);
  }

  /**
   * Keeps the Node of a response, unless the watch has overtaken it. Only the watch reports a Node as deleted or replaced.
   * @param known the Node when the request was sent
   */
  #takeResponse(node: Readonly<NodeObject>, known: Readonly<NodeObject> | null): void {
    if (this.#current === null || this.#current.metadata?.uid !== node.metadata?.uid) return;
    if (this.#current === known || !this.#isOlder(node)) this.#current = node;
  }

  #isOlder({ metadata }: Readonly<NodeObject>): boolean {
    const { uid, resourceVersion = "" } = this.#current?.metadata ?? {};
    return metadata?.uid === uid && !atLeast(metadata?.resourceVersion ?? "", resourceVersion);
  }

  async #register(): Promise<void> {
    const { client, clock } = this.#deps;
    await this.#retry("register node", async () => {
      try {
        this.#current = await client.create<NodeObject>(nodes, nodeObject(this.#node, clock.now()));
        this.#reportedAtMs = clock.monotonic();
        this.#deps.onWritten(null, this.#current);
      } catch (error) {
        if (!isAlreadyExists(error)) throw error;
        this.#current = await client.get<NodeObject>(nodes, this.#node.name);
        const labels = nodeLabels(this.#node);
        const old = this.#current.metadata?.labels ?? {};
        if (Object.entries(labels).some(([key, value]) => old[key] !== value)) {
          const metadata = { resourceVersion: this.#current.metadata?.resourceVersion, labels };
          this.#current = await client.patch<NodeObject>(nodes, { name: this.#node.name }, "merge", { metadata });
        }
      }
      await this.#writeStatus();
    });
    this.#resolveRegistered();
  }

  async #writeStatus(): Promise<void> {
    for (let conflicts = 0; this.#current !== null; conflicts++) {
      const isConditional = conflicts < limits.maxNodeStatusConflicts;
      try {
        return await this.#patchStatus(this.#current, isConditional);
      } catch (error) {
        if (!isConflict(error) || !isConditional) throw error;
      }
    }
  }

  /**
   * After a conflict, the Node has been read again.
   * @param isConditional gives the patch a resourceVersion, because it is hedged, and a hung apiserver may carry out a copy
   * after a later patch
   */
  async #patchStatus(current: Readonly<NodeObject>, isConditional: boolean): Promise<void> {
    const { client, clock } = this.#deps;
    const status = nodeStatus(this.#node, current.status, this.#statusInput, clock.now());
    const differs = nodeStatusDiffers(current.status, status);
    if (!differs && clock.monotonic() - this.#reportedAtMs < limits.nodeStatusReportMs) return;
    const target = { name: this.#node.name, subresource: "status" };
    // The status repeats other clients' extended resources, which they may have changed since.
    const patch = isConditional
      ? { metadata: { resourceVersion: current.metadata?.resourceVersion }, status }
      : { status: { ...status, capacity: this.#node.capacity, allocatable: this.#node.allocatable } };
    const patched = await client.patch<NodeObject>(nodes, target, "strategic", patch).catch(async (error) => {
      if (!isConflict(error)) throw error;
      await this.#readNode();
      // The conflict may be with another copy of this patch, whose Events are then still due.
      if (differs && this.#current !== null && !nodeStatusDiffers(this.#current.status, status)) return this.#current;
      throw error;
    });
    this.#takeResponse(patched, current);
    this.#reportedAtMs = clock.monotonic();
    this.#deps.onWritten(current, patched);
  }

  async #report(): Promise<void> {
    this.#isReportDue = true;
    if (this.#reporting) return;
    this.#reporting = true;
    try {
      while (this.#isReportDue) {
        this.#isReportDue = false;
        await this.#retry("write node status", async () => {
          await this.#readIfStale();
          await this.#writeStatus();
        });
      }
    } finally {
      this.#reporting = false;
    }
  }

  async #readIfStale(): Promise<void> {
    if (!this.#mayBeStale) return;
    this.#mayBeStale = false;
    await this.#readNode().catch((error) => {
      this.#mayBeStale = true;
      throw error;
    });
  }

  /**
   * Checks the Node after a gap in which the Lease expired, since whatever caused the gap may still hold up the watch. The
   * next heartbeat checks again, because the controller's write may have been on its way.
   */
  #noteRenewal(startedAtMs: number): void {
    const [older, newer] = this.#renewedAtMs;
    const { heartbeatMs, leaseDurationMs } = this.#periods;
    this.#renewedAtMs = [newer, startedAtMs];
    const now = this.#deps.clock.monotonic();
    if (now - newer > leaseDurationMs || now - older > leaseDurationMs + heartbeatMs) this.#mayBeStale = true;
    if (this.#mayBeStale || now - this.#reportedAtMs >= limits.nodeStatusReportMs) void this.#report();
  }

  /** @param intervalFraction the part of the interval after which the next heartbeat follows */
  async #heartbeat(intervalFraction = 1): Promise<void> {
    const { timers, clock, log, random } = this.#deps;
    if (this.#abort.signal.aborted) return;
    const { heartbeatMs, alignsHeartbeats = false } = this.#periods;
    let retryMs: number | undefined;
    this.#deps.steps?.totalMs();
    try {
      const startedAtMs = clock.monotonic();
      await this.#renew();
      this.#noteRenewal(startedAtMs);
    } catch (error) {
      log.warn("failed to renew the node lease", { node: this.#node.name, error: String(error) });
      retryMs = Math.min(heartbeatMs, limits.apiRetry.initialMs * (1 + random.next()));
    }
    if (this.#abort.signal.aborted) return;
    // Jitter keeps thousands of kubelets from sending heartbeats at the same moment.
    const delayMs = alignsHeartbeats && retryMs === undefined
      ? renewalDelayMs(clock.now(), heartbeatMs)
      : (retryMs ?? heartbeatMs * intervalFraction) * (1 + this.#jitter.next() * heartbeatJitter);
    const dueAtMs = clock.monotonic() + delayMs;
    this.#timer = timers.schedule(delayMs, () => {
      const lateMs = Math.round(clock.monotonic() - dueAtMs);
      if (lateMs > Math.max(limits.minStallMs, heartbeatMs)) {
        log.warn("this kubelet stalled: its heartbeat is late", { node: this.#node.name, lateMs });
      }
      void this.#heartbeat();
    });
  }

  async #renew(): Promise<void> {
    const { client, clock } = this.#deps;
    const { name } = this.#node;
    const spec = {
      holderIdentity: name,
      leaseDurationSeconds: Math.max(1, Math.ceil(this.#periods.leaseDurationMs / 1000)),
      renewTime: formatMicroTime(clock.now()),
    };
    try {
      if (this.#lease === null) {
        const uid = this.#current?.metadata?.uid;
        // A Lease without an owning Node would never be garbage collected.
        if (uid === undefined) return;
        const ownerReferences = [{ apiVersion: "v1", kind: "Node", name, uid }];
        const metadata = { name, namespace: leaseNamespace, ownerReferences };
        this.#lease = await client.create<LeaseObject>(leases, { metadata, spec });
      } else {
        this.#lease = await client.update<LeaseObject>(leases, {
          ...this.#lease,
          spec: { ...this.#lease.spec, ...spec },
        });
      }
    } catch (error) {
      if (isAlreadyExists(error) || isConflict(error)) {
        const found = await client.get<LeaseObject>(leases, name, leaseNamespace);
        this.#lease = await client.update<LeaseObject>(leases, { ...found, spec: { ...found.spec, ...spec } });
      } else {
        if (isNotFound(error)) this.#lease = null;
        throw error;
      }
    }
  }

  #retry(what: string, work: () => Promise<void>): Promise<void> {
    const entry = { message: `failed to ${what}, will retry`, node: this.#node.name };
    return retry(this.#deps, this.#abort.signal, entry, work);
  }
}
