/** The invariants that Kubernetes documents for pods, checked on every start of a container and every write of a pod. */
import { findCondition } from "../../../api/conditions.ts";
import type { Pod } from "../../../api/gen/types.ts";
import { getPath, text } from "../../../api/json_value.ts";
import { isPodReady, isPodTerminal, isSidecar } from "../../../api/pods.ts";
import { pods } from "../../../api/resources.ts";
import type { PodObject } from "../../../kubelet/node_agent.ts";
import type { RuntimeContainer } from "../../../kubelet/runtime/types.ts";
import { taint, tooManyCpus } from "./random_pod.ts";
import type { PodWorld } from "./world.ts";

/** The time that a container may outlive its grace period: a late preStop hook, and the wait after SIGTERM. */
const overrunMs = 4_000;
/** The grace period of a hard eviction. */
const evictionGraceMs = 1_000;
/** The time that a controller may take to react. */
export const reactionMs = 2_000;
const phaseOrder = ["Pending", "Running"];

export class Invariants {
  readonly violations: string[] = [];
  /** The pods that a fault has hit, which alone may restart containers or turn unready. */
  readonly disturbed = new Set<string>();
  /** The pods that were deleted or evicted through the API. */
  readonly removed = new Set<string>();
  /** When the node got its taint, or Infinity while it has none. */
  taintedAtMs = Infinity;
  readonly #world: PodWorld;
  readonly #deletions = new Map<string, { graceMs: number; endMs: number }>();
  /** When the grace period of each of the kubelet's own evictions ends. */
  readonly #evictions = new Map<string, number>();

  constructor(world: PodWorld) {
    this.#world = world;
    world.runtime.onStart = (own, others) => {
      const name = world.nameOf(own.podUid);
      const uncaused = own.attempt > 0 && !this.disturbed.has(name) ? "nothing caused a restart" : null;
      const why = startViolation(world.pod(name), own, others) ?? uncaused;
      this.expect(why === null, `${name}/${own.name} started, but ${why}`);
    };
    world.truth.on<PodObject>(pods, (before, after) => {
      if (before === undefined) return;
      this.#followDeletion(before, after);
      if (after !== undefined) this.#checkStatus(before, after);
    });
    world.onInvalidStatus = (message) => this.violations.push(`the API refused a status: ${message}`);
    world.onEvent = (event) => {
      const name = text(getPath(event, "involvedObject", "name"));
      // A restarted kubelet admits a pod without a status again. If it rejects it, the pod has its own grace period.
      const isRejection = text(getPath(event, "message")).startsWith("The node had condition");
      if (getPath(event, "reason") !== "Evicted" || isRejection) return;
      this.#evictions.getOrInsert(name, this.#now() + evictionGraceMs);
    };
  }

  expect(holds: boolean, violation: string): void {
    if (!holds) this.violations.push(violation);
  }

  isDeleted(name: string): boolean {
    return this.#deletions.has(name);
  }

  /** A new kubelet grants the grace period of a deletion again, and forgets the evictions under way. */
  kubeletRestarted(): void {
    for (const each of this.#deletions.values()) each.endMs = Math.max(each.endMs, this.#now() + each.graceMs);
    this.#evictions.clear();
  }

  async checkDeadlines(): Promise<void> {
    const ends = [...this.#evictions, ...[...this.#deletions].map(([name, { endMs }]) => [name, endMs] as const)];
    for (const [name] of ends.filter(([, endMs]) => this.#now() > endMs + overrunMs)) {
      const running = await this.#world.running(name);
      this.expect(running.length === 0, `${name}/${running} outlived its grace period`);
    }
    for (const pod of this.#world.truth.list<PodObject>(pods)) {
      const name = pod.metadata?.name ?? "";
      const isDue = this.#now() > this.#toleratedUntilMs(pod) + reactionMs;
      this.expect(!isDue || this.isDeleted(name), `${name} outlived its toleration`);
    }
  }

  #now(): number {
    return this.#world.platform.clock.now();
  }

  #toleratedUntilMs({ spec }: Pod): number {
    const toleration = spec?.tolerations?.find(({ key }) => key === taint.key);
    return this.taintedAtMs + (toleration === undefined ? 0 : toleration.tolerationSeconds ?? Infinity) * 1000;
  }

  #followDeletion(before: PodObject, after: PodObject | undefined): void {
    const name = before.metadata?.name ?? "";
    const graceSeconds = after === undefined ? 0 : after.metadata?.deletionGracePeriodSeconds;
    if (graceSeconds === undefined) return;
    const isCaused = this.isDeleted(name) || this.removed.has(name) ||
      (this.#now() >= this.#toleratedUntilMs(before) && isDisruptionTarget(before));
    this.expect(isCaused, `${name} was deleted without a cause`);
    const known = this.#deletions.get(name) ?? { graceMs: Infinity, endMs: Infinity };
    const graceMs = graceSeconds * 1000;
    this.expect(graceMs <= known.graceMs, `the grace period of ${name} grew`);
    if (graceMs >= known.graceMs) return;
    this.#deletions.set(name, { graceMs, endMs: Math.min(known.endMs, this.#now() + graceMs) });
  }

  #checkStatus(before: PodObject, pod: PodObject): void {
    const name = pod.metadata?.name ?? "";
    const from = before.status?.phase ?? "Pending";
    const to = pod.status?.phase ?? "";
    const wentBack = isPodTerminal(before)
      ? to !== from
      : !isPodTerminal(pod) && phaseOrder.indexOf(to) < phaseOrder.indexOf(from);
    this.expect(!wentBack, `${name} went from ${from} to ${to}`);
    const staysReady = !isPodReady(before) || isPodReady(pod);
    this.expect(staysReady || this.disturbed.has(name) || this.isDeleted(name), `${name} turned unready`);
    this.expect(!isDisruptionTarget(before) || isDisruptionTarget(pod), `${name} lost its DisruptionTarget condition`);
    const { reason, message = "" } = pod.status ?? {};
    const fitsNode = pod.spec?.containers[0]?.resources?.requests?.["cpu"] !== tooManyCpus;
    this.expect(
      reason !== "OutOfcpu" || !fitsNode,
      `${name} was refused resources that the API showed as free: ${message}`,
    );
    const isEvicted = reason === "Evicted" && !message.includes("rejected");
    this.expect(!isEvicted || this.#world.oversized.has(name), `${name} was evicted in place of another pod`);
    if (!isPodTerminal(pod)) return;
    void this.#world.running(name).then((running) =>
      this.expect(running.length === 0, `${name} is ${to} while ${running} runs`)
    );
  }
}

export function isDisruptionTarget(pod: Pod): boolean {
  return findCondition(pod, "DisruptionTarget")?.status === "True";
}

/** Returns what is wrong with starting `own` beside the pod's other instances, or null. */
function startViolation(
  pod: PodObject | undefined,
  own: RuntimeContainer,
  others: readonly RuntimeContainer[],
): string | null {
  if (pod === undefined || isPodTerminal(pod)) return "its pod has ended";
  if (others.some(({ name, state }) => name === own.name && state === "running")) return "another instance runs";
  if (others.some(({ name, attempt }) => name === own.name && attempt >= own.attempt)) {
    return "its restart count went back";
  }
  const init = pod.spec?.initContainers ?? [];
  const index = init.findIndex(({ name }) => name === own.name);
  const missing = (index < 0 ? init : init.slice(0, index)).find((each) =>
    !others.some(({ name, sandboxId, state, exitCode }) =>
      name === each.name && sandboxId === own.sandboxId && (isSidecar(each) || (state === "exited" && exitCode === 0))
    )
  );
  return missing === undefined ? null : `${missing.name} has not run in its sandbox`;
}
