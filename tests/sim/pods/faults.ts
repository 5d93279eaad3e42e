/** The faults of the pod world. Each tells the invariants what it may cause. */
import type { Pod } from "../../../api/gen/types.ts";
import { isPodReady, isPodTerminal, podCondition } from "../../../api/pods.ts";
import { milliValue, parseQuantity } from "../../../api/quantity.ts";
import { nodes, pods } from "../../../api/resources.ts";
import { ApiError } from "../../../api/status.ts";
import type { PodObject } from "../../../kubelet/node_agent.ts";
import type { Choose } from "../../kit/random.ts";
import { type Invariants, isDisruptionTarget, reactionMs } from "./invariants.ts";
import { taint, tooManyCpus } from "./random_pod.ts";
import type { PodWorld } from "./world.ts";

export const podNames = ["p", "q", "r"] as const;
const namespace = "default";
const nodeMilliCpus = 4_000;

export class Faults {
  /** The number of times that each fault had an effect. */
  readonly counts: Record<string, number> = {};
  readonly #world: PodWorld;
  readonly #invariants: Invariants;
  readonly #pick: Choose;
  readonly #minAvailable: number | null;
  #podsChangedAtMs = 0;
  #fillers = 0;

  /** @param minAvailable that of the pods' disruption budget, or null if they have none */
  constructor(world: PodWorld, invariants: Invariants, pick: Choose, minAvailable: number | null) {
    this.#world = world;
    this.#invariants = invariants;
    this.#pick = pick;
    this.#minAvailable = minAvailable;
    world.truth.on(pods, (_, pod) => {
      if (pod?.metadata?.labels !== undefined || pod === undefined) this.#podsChangedAtMs = this.#now();
    });
  }

  /** Applies a random fault to a random pod, perhaps while the kubelet is down. */
  async strike(): Promise<void> {
    const restarts = this.#pick(true, false, false);
    if (restarts) this.#world.stopKubelet();
    const pod = this.#world.pod(this.#pick(...podNames));
    const fault = this.#pick<(pod: PodObject, name: string) => Promise<string | null>>(
      async () => null,
      async () => restarts ? this.#losePower() : null,
      ...[this.#crash, this.#failProbes, this.#resize, this.#resize, this.#delete],
      ...[this.#evict, this.#evict, this.#fillDisk, this.#toggleTaint],
    );
    const effect = pod === undefined ? null : await fault.call(this, pod, pod.metadata?.name ?? "");
    for (const each of [effect, restarts ? "kubelet restart" : null]) {
      if (each !== null) this.counts[each] = (this.counts[each] ?? 0) + 1;
    }
    const resume = async () => {
      if (!restarts) return;
      this.#invariants.kubeletRestarted();
      await this.#world.startKubelet();
    };
    const mayFreeResources = /resize|deletion|^eviction/.test(effect ?? "");
    await (mayFreeResources || (restarts && this.#pick(true, false)) ? this.fillNode(resume) : resume());
  }

  /** Binds a short-lived pod that requests all the CPU that the API shows as free, as a scheduler may. */
  async fillNode(meanwhile = async () => {}): Promise<void> {
    const { client, truth } = this.#world;
    // A restarted kubelet lists the pods by name, so some of these come first and some last.
    const name = `${++this.#fillers % 2 === 0 ? "a" : "z"}-filler-${this.#fillers}`;
    const free = truth.list<PodObject>(pods).reduce((rest, pod) => rest - milliCpusHeld(pod), nodeMilliCpus);
    if (free <= 0) return await meanwhile();
    const containers = [{ name: "c", image: "i", resources: { requests: { cpu: `${free}m` } } }];
    const spec = { nodeName: "node", automountServiceAccountToken: false, tolerations: [{ operator: "Exists" }] };
    await client.create(pods, { metadata: { name, namespace }, spec: { ...spec, containers } } as PodObject);
    await meanwhile();
    await this.#world.advance(0);
    this.#invariants.removed.add(name);
    await client.delete(pods, name, namespace, { gracePeriodSeconds: 0 });
    await this.#world.advance(0);
  }

  #now(): number {
    return this.#world.platform.clock.now();
  }

  #losePower(): string {
    for (const name of podNames) this.#invariants.disturbed.add(name);
    this.#world.runtime.losePower();
    return "loss of power";
  }

  async #crash({ metadata }: PodObject, name: string): Promise<string> {
    this.#invariants.disturbed.add(name);
    this.#world.runtime.killContainers(metadata?.uid ?? "");
    return "crash";
  }

  async #failProbes(_: PodObject, name: string): Promise<string> {
    const { failing, platform } = this.#world;
    this.#invariants.disturbed.add(name);
    failing.add(name);
    platform.timers.schedule(this.#pick(6_000, 20_000), () => failing.delete(name));
    return "failing probes";
  }

  /** Resizes a container, at times beyond the node's size. */
  async #resize(pod: PodObject, name: string): Promise<string | null> {
    if (pod.spec?.containers[0]?.resizePolicy !== undefined) this.#invariants.disturbed.add(name);
    const cpu = this.#pick("200m", "300m", tooManyCpus);
    const patch = { spec: { containers: [{ name: "a", resources: { requests: { cpu } } }] } };
    try {
      await this.#world.client.patch(pods, { name, namespace, subresource: "resize" }, "strategic", patch);
      return "resize";
    } catch (error) {
      if (cpu === tooManyCpus && error instanceof ApiError && error.reason === "Forbidden") return null;
      throw error;
    }
  }

  #grace(): { gracePeriodSeconds?: number } {
    return this.#pick<{ gracePeriodSeconds?: number }>(
      {},
      ...[0, 0, 3, 3, 20, 200].map((gracePeriodSeconds) => ({ gracePeriodSeconds })),
    );
  }

  async #delete(_: PodObject, name: string): Promise<string> {
    this.#invariants.removed.add(name);
    await this.#world.client.delete(pods, name, namespace, this.#grace());
    return "deletion";
  }

  /** Posts an Eviction. Its outcome is checked unless the budget's controller may still be behind. */
  async #evict(pod: PodObject, name: string): Promise<string> {
    const invariants = this.#invariants;
    const expected = this.#mayEvict(pod);
    const isKnown = this.#now() - this.#podsChangedAtMs >= reactionMs;
    const wasRemoved = invariants.removed.has(name);
    invariants.removed.add(name);
    const code = await this.#world.evict(name, this.#grace());
    invariants.expect(code === 201 || code === 429, `the eviction of ${name} got ${code}`);
    invariants.expect(
      !isKnown || expected === (code === 201),
      `the eviction of ${name} got ${code} against its budget`,
    );
    if (code !== 201) {
      if (!wasRemoved) invariants.removed.delete(name);
      invariants.expect(!invariants.isDeleted(name), `${name} was deleted by a refused eviction`);
      return "refused eviction";
    }
    const after = this.#world.pod(name);
    const isMarked = after === undefined || isDisruptionTarget(after);
    invariants.expect(invariants.isDeleted(name) && isMarked, `${name} was not marked and deleted by its eviction`);
    return this.#minAvailable === null ? "eviction without a budget" : "eviction within a budget";
  }

  #mayEvict(pod: PodObject): boolean {
    const stays = ({ metadata }: Pod) => metadata?.deletionTimestamp === undefined;
    if (this.#minAvailable === null || pod.status?.phase !== "Running" || !stays(pod)) return true;
    const others = this.#world.truth.list<PodObject>(pods).filter((it) => it !== pod && stays(it) && isPodReady(it));
    return others.length >= this.#minAvailable;
  }

  async #fillDisk(_: PodObject, name: string): Promise<string> {
    this.#invariants.disturbed.add(name);
    this.#world.oversized.add(name);
    return "full disk";
  }

  async #toggleTaint(): Promise<string | null> {
    const adds = this.#invariants.taintedAtMs === Infinity;
    if (adds) this.#invariants.taintedAtMs = this.#now();
    await this.#world.client.patch(nodes, { name: "node" }, "merge", { spec: { taints: adds ? [taint] : null } });
    if (!adds) this.#invariants.taintedAtMs = Infinity;
    return adds ? "taint" : null;
  }
}

/** Returns what a scheduler counts for a pod: the larger of its spec and status, but no resize that is marked infeasible. */
function milliCpusHeld(pod: Pod): number {
  if (isPodTerminal(pod)) return 0;
  const isInfeasible = podCondition(pod, "PodResizePending")?.reason === "Infeasible";
  const statuses = [...pod.status?.initContainerStatuses ?? [], ...pod.status?.containerStatuses ?? []];
  return [...pod.spec?.initContainers ?? [], ...pod.spec?.containers ?? []].reduce((sum, { name, resources }) => {
    const status = statuses.find((each) => each.name === name);
    const amounts = [resources?.requests, status?.allocatedResources, status?.resources?.requests]
      .map((requests) => milliValue(parseQuantity(requests?.["cpu"] ?? "0")));
    const ignoresSpec = isInfeasible && status?.resources !== undefined;
    return sum + Math.max(...amounts.filter((amount) => !ignoresSpec || amount <= nodeMilliCpus));
  }, 0);
}
