/** Carries out the steps of a run, and undoes what they have left. */
import { rolloutHistory } from "../../addons/dashboard/core/rollout.ts";
import type { Deployment, Pod } from "../../api/gen/types.ts";
import * as resources from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import {
  addition,
  type Fault,
  isHealedBy,
  namesIn,
  planFaults,
  resolveTargets,
} from "../../cluster/host/faults/mod.ts";
import { isReady, type ManifestObject, timersOf } from "../../cluster/model/mod.ts";
import { applyObjects } from "../../cluster/operations/lifecycle/mod.ts";
import { drain } from "../../cluster/operations/reshape/mod.ts";
import { parseTarget } from "../../cluster/sim/readiness.ts";
import { notReadyError } from "../../cluster/system/mod.ts";
import { poll } from "../../platform/async/mod.ts";
import { ofStoreElection, timerText } from "../analysis/causes.ts";
import { hostTarget, parseObjectReference, placedResources } from "../file/steps.ts";
import type { ContainerTimes, ObjectName, Step } from "../file/types.ts";
import { componentsOf, type Subject } from "../subjects/subject.ts";
import { type ClusterView, objectText } from "./cluster_view.ts";
import { withNamespacesFirst, withTimes } from "./manifests.ts";
import { NodeChanges } from "./node_changes.ts";
import { lostNodesOf } from "./node_faults.ts";
import type { Timeline } from "./timeline.ts";

const pollMs = 250;
const acknowledgeMs = 10_000;
/** A status lags behind a fault or a change, so `wait` needs its object to stay ready for this long. */
const steadyMs = 1_000;
/** How long the store's leader is watched after a fault of a member, and how often. */
const election = { timeoutMs: 30_000, intervalMs: 25 };

export interface StepContext {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly timeline: Timeline;
  readonly containers: ContainerTimes;
  readonly signal: AbortSignal;
  readonly onEvictionRefused?: (reason: string) => void;
}

export class StepRunner {
  readonly #context: StepContext;
  readonly #owner: string;
  readonly #nodeChanges: NodeChanges;
  readonly #watchesEnd = new AbortController();
  /** The nodes that faults have hit. */
  readonly hitNodes = new Set<string>();
  #storeLeader = "";

  constructor(context: StepContext) {
    this.#context = context;
    this.#owner = `experiment-${context.subject.platform.random.uuid().slice(0, 8)}`;
    const { client, isShared, platform: { disk }, cluster: { spec } } = context.subject;
    this.#nodeChanges = new NodeChanges(client, isShared ? { disk, cluster: spec.name, owner: this.#owner } : null);
  }

  /** @throws CliError or ApiError if the step cannot be carried out */
  async run(given: Step): Promise<void> {
    const step = given.kind === "delete" ? this.resolved(given) : given;
    const { subject: { client, platform }, timeline, signal } = this.#context;
    const announce = (detail = "") => timeline.add("step", step.text, detail);
    switch (step.kind) {
      case "fault":
        return await this.#inject(step);
      case "heal":
      case "resume":
        return await this.#heal(step.kind === "resume" ? "pause" : undefined, step.target, "by a step");
      case "sleep":
        return await platform.timers.sleep(step.ms, signal);
      case "wait":
        return await this.awaitReady([step.object], step.timeoutMs, steadyMs, step.replicas);
      case "drain": {
        const names = await this.#nodesOf(step.target);
        announce(names.join(", "));
        for (const name of names) {
          if (!this.#context.view.nodes.get(name)?.spec?.unschedulable) await this.#nodeChanges.willCordon(name);
        }
        return await drain({ client, platform, waitMs: step.timeoutMs, intervalMs: 1_000, signal }, names, {
          force: false,
          onRefused: this.#context.onEvictionRefused,
        });
      }
      case "uncordon":
        announce();
        for (const name of await this.#nodesOf(step.target)) await this.#nodeChanges.uncordon(name);
        return;
      case "taint":
        announce(`${step.taint.key}:${step.taint.effect}`);
        for (const node of await this.#nodesOf(step.target)) await this.#nodeChanges.taint(node, step.taint);
        return;
      case "apply":
        announce();
        return await this.apply(step.objects);
      case "scale":
        announce(`to ${step.replicas}`);
        return await this.#patch(step.object, { spec: { replicas: step.replicas } });
      case "delete":
        announce(nameText(step.object));
        return void await client.delete(resources.pods, step.object.name, step.object.namespace);
      case "rollback":
        announce();
        return await this.#rollBack(step.object);
      case "restart": {
        announce();
        const annotations = { "kubectl.kubernetes.io/restartedAt": new Date(platform.clock.now()).toISOString() };
        return await this.#patch(step.object, { spec: { template: { metadata: { annotations } } } });
      }
    }
  }

  /** Returns the step with a name in the place of `node-of/`, `zone-of/` or `pod-of/`. @throws CliError if that selects nothing */
  resolved(step: Step): Step {
    if (step.kind === "fault") {
      return { ...step, request: { ...step.request, targets: step.request.targets.map((each) => this.#placed(each)) } };
    }
    if (step.kind === "drain" || step.kind === "uncordon" || step.kind === "taint") {
      return { ...step, target: this.#placed(step.target) };
    }
    if (step.kind !== "delete" || step.object.resource === "pods") return step;
    const [name] = this.#context.view.podsOf(step.object).map(({ metadata }) => metadata?.name ?? "").sort();
    if (name === undefined) throw notReadyError(`${nameText(step.object)} has no pod`);
    return { ...step, object: { ...step.object, resource: "pods", name } };
  }

  async apply(objects: readonly ManifestObject[]): Promise<void> {
    const { subject, containers } = this.#context;
    const hasSimulatedPods = subject.dial === null || subject.cluster.spec.hollowNodes > 0;
    const timed = objects.map((each) =>
      hasSimulatedPods ? { ...each, object: withTimes(each.object, containers) } : each
    );
    if (objects.length === 0) return;
    const { items: namespaces } = await subject.client.list(resources.namespaces);
    await applyObjects(
      withNamespacesFirst(timed, new Set(namespaces.map(({ metadata }) => metadata?.name))),
      subject.transport,
      subject.platform,
    );
  }

  /** @param forMs how long they must stay ready @throws CliError at the timeout */
  async awaitReady(objects: readonly ObjectName[], timeoutMs: number, forMs = 0, replicas = 0): Promise<void> {
    const { subject: { platform }, signal, view } = this.#context;
    let unready = objects[0];
    let sinceMs = platform.clock.monotonic();
    const isDone = await poll(platform, { timeoutMs, intervalMs: pollMs, signal }, () => {
      const found = objects.find((object) =>
        !this.#isReady(object) || replicas > 0 && view.podsOf(object).length < replicas
      );
      if (found !== undefined) [unready, sinceMs] = [found, platform.clock.monotonic()];
      return found === undefined && platform.clock.monotonic() - sinceMs >= forMs;
    });
    if (isDone || unready === undefined) return;
    throw notReadyError(`${nameText(unready)} is not ready after ${timerText(timeoutMs)}${this.#whyUnready(unready)}`);
  }

  /** Pods on a lost node keep their status for a while, and so does the node, but neither counts as ready. */
  #isReady(name: ObjectName): boolean {
    const { subject, view } = this.#context;
    const object = view.get(name);
    if (object === undefined || !parseTarget(`${name.resource}/${name.name}`).isReady(object)) return false;
    const lost = lostNodesOf(view.faults, subject.cluster.instances);
    const isRunning = (pod: Readonly<Pod>) =>
      !lost.has(pod.spec?.nodeName ?? "") && view.runningSince(pod, pod.spec?.containers[0]?.name ?? "") !== undefined;
    return name.resource === "nodes" ? !lost.has(name.name) : view.podsOf(name).filter(isReady).every(isRunning);
  }

  #whyUnready(name: ObjectName): string {
    const { view } = this.#context;
    if (view.get(name) === undefined) return ": it does not exist";
    const { metadata, status } = view.podsOf(name).find((pod) => !isReady(pod)) ?? {};
    const waiting = [...status?.initContainerStatuses ?? [], ...status?.containerStatuses ?? []]
      .find(({ state }) => state?.waiting)?.state?.waiting;
    const why = waiting?.message ?? waiting?.reason ?? status?.conditions?.find((each) => each.message)?.message;
    return why === undefined ? "" : `: ${objectText("pod", metadata)}: ${why}`;
  }

  /** The controller must have seen the last update, or the rollback would go back one revision too far. */
  async #rollBack(object: ObjectName): Promise<void> {
    const { subject: { client, platform }, signal } = this.#context;
    const { name, namespace } = object;
    const uid = await poll(platform, { timeoutMs: acknowledgeMs, intervalMs: pollMs, signal }, async () => {
      const { metadata, status } = await client.get<Deployment>(resources.deployments, name, namespace);
      return status?.observedGeneration === metadata?.generation ? metadata?.uid : undefined;
    });
    if (!uid) throw notReadyError(`The controller has not seen the last update of ${nameText(object)}`);
    const [, previous] = rolloutHistory(uid, (await client.list(resources.replicaSets, { namespace })).items);
    if (previous === undefined) throw notReadyError(`${nameText(object)} has no earlier revision`);
    await client.patch(resources.deployments, { name, namespace }, "json", previous.patch);
  }

  async #patch({ resource, namespace, name }: ObjectName, patch: object): Promise<void> {
    const info = must(resources.resources.find((each) => each.resource === resource), "a built-in resource");
    await this.#context.subject.client.patch(info, { name, namespace }, "merge", patch);
  }

  /** Replaces `node-of/` and `zone-of/` by the node or zone that has most of the object's pods. */
  #placed(targets: string): string {
    const { view } = this.#context;
    return targets.replace(hostTarget, (whole, kind: string, reference: string) => {
      const nodes = view.podsOf(parseObjectReference(reference, "default", placedResources)).flatMap(({ spec }) =>
        spec?.nodeName ?? []
      );
      const places = Map.groupBy(nodes.toSorted(), (node) => kind === "node" ? node : view.zoneOf(node));
      const [place] = [...places].toSorted(([, a], [, b]) => b.length - a.length)[0] ?? [];
      if (!place) {
        throw notReadyError(`${whole} selects nothing: it has no pod ${kind === "node" ? "on a node" : "in a zone"}`);
      }
      return kind === "node" ? `node/${place}` : `zone=${place}`;
    });
  }

  #resolve(target: string) {
    return resolveTargets(this.#placed(target), this.#context.subject.cluster, {
      namespace: "default",
      kindMeans: "all",
    });
  }

  async #nodesOf(target: string): Promise<string[]> {
    const names = (await this.#resolve(target)).flatMap(({ nodes }) => nodes.map(({ name }) => name));
    if (names.length === 0) throw notReadyError(`${target} is not a node or a zone`);
    return names;
  }

  /** Returns a node that a fault will hit, if there is one. The step itself reports a target that selects nothing. */
  async firstNodeOf(step: Step | undefined): Promise<string | undefined> {
    if (step?.kind !== "fault") return undefined;
    const [side = ""] = step.request.targets.flatMap((each) => each.split("|"));
    return (await this.#nodesOf(side).catch(() => []))[0];
  }

  async #inject({ request }: Step & { kind: "fault" }): Promise<void> {
    const { subject, view, timeline, signal } = this.#context;
    const targets = request.targets.map((each) => this.#placed(each));
    const faults = await planFaults({ ...request, targets }, this.#owner, subject.cluster);
    const reached = new Set(faults.flatMap((fault) => [...componentsOf(fault)]));
    const hitsStore = subject.cluster.instances.some(({ name, kind }) => kind === "store" && reached.has(name));
    if (hitsStore) this.#storeLeader = (await this.#storeLeaders())[0] ?? "";
    signal.throwIfAborted();
    for (const { targets, lines, outages = [] } of faults) {
      timeline.add(
        "fault",
        targets[0] ?? "",
        lines.length > 3 ? `${request.verb} ${targets.at(-1)}` : lines.join("; "),
      );
      for (const { scope, name } of outages) if (scope === "node") this.hitNodes.add(name);
    }
    const { table, silent } = await subject.changeFaults(addition(faults));
    view.faults = table;
    if (hitsStore) this.#watchElection().catch(() => {});
    const isUnaware = (name: string) => reached.has(name) && !namesIn(table, "component").has(name);
    if (silent.some(isUnaware)) await this.#awaitAcknowledgement(isUnaware);
    const forMs = request.options.for;
    if (typeof forMs !== "number") return;
    await subject.platform.timers.sleep(forMs, signal);
    await this.#end(faults, `for ${timerText(forMs)}`);
  }

  /** A busy component acknowledges late. A change that heals nothing asks all of them again. */
  async #awaitAcknowledgement(isNeeded: (component: string) => boolean): Promise<void> {
    const { subject, signal } = this.#context;
    let missing: readonly string[] = [];
    await poll(subject.platform, { timeoutMs: acknowledgeMs, intervalMs: pollMs, signal }, async () => {
      missing = (await subject.changeFaults({ kind: "heal", owner: `${this.#owner}-none` })).silent.filter(isNeeded);
      return missing.length === 0;
    });
    if (missing.length === 0) return;
    throw notReadyError(
      `${missing.join(", ")} did not acknowledge the fault in ${timerText(acknowledgeMs)}; is the machine overloaded?`,
    );
  }

  async #storeLeaders(): Promise<string[]> {
    const { cluster } = this.#context.subject;
    const stores = new Set(cluster.instances.filter(({ kind }) => kind === "store").map(({ name }) => name));
    const states = await cluster.states({ withLeases: false });
    return states.filter(({ name, role }) => stores.has(name) && role === "leader").map(({ name }) => name);
  }

  async #watchElection(): Promise<void> {
    const { subject: { platform, cluster: { spec } }, timeline } = this.#context;
    const startedAtMs = platform.clock.monotonic();
    let wasVacant = false;
    await poll(platform, { ...election, signal: this.#watchesEnd.signal }, async () => {
      const leaders = await this.#storeLeaders();
      // A paused or cut-off leader still claims its role.
      const leader = leaders.find((name) => name !== this.#storeLeader || wasVacant);
      wasVacant ||= leaders.length === 0;
      if (leader === undefined) return false;
      this.#storeLeader = leader;
      timeline.add(
        "leader elected",
        leader,
        ofStoreElection(timersOf(spec.timers, spec.timerOverrides), platform.clock.monotonic() - startedAtMs),
      );
      return true;
    });
  }

  async #heal(verb: string | undefined, target: string | undefined, cause: string): Promise<void> {
    const own = this.#context.view.faults.faults.filter((each) =>
      each.owner === this.#owner && (verb ?? each.verb) === each.verb
    );
    if (target === undefined) return await this.#end(own, cause);
    // A role such as `leader` has moved since the fault, so only a name can be healed.
    const isKnown = own.some(({ targets }) => targets.includes(target));
    const names = isKnown ? [target] : (await this.#resolve(target)).map(({ name }) => name);
    const chosen = own.filter(({ targets }) => targets.some((name) => names.includes(name)));
    if (chosen.length === 0) throw notReadyError(`this run has no such fault of ${names.join(", ")}`);
    await this.#end(chosen, cause);
  }

  async #end(faults: readonly Fault[], cause: string): Promise<void> {
    const { subject, view, timeline } = this.#context;
    const atMs = subject.platform.clock.monotonic();
    for (const [verb, some] of Map.groupBy(faults, ({ verb }) => verb)) {
      const change = { kind: "heal", owner: this.#owner, verb } as const;
      // A selector may stand for thousands of faults, which one change can end.
      const isAll = some.length === view.faults.faults.filter((each) => isHealedBy(change, each)).length;
      const changes = isAll ? [change] : some.map(({ targets }) => ({ ...change, target: targets.at(-1) ?? "" }));
      for (const each of changes) view.faults = (await subject.changeFaults(each)).table;
      for (const { targets } of some) timeline.add("healed", targets[0] ?? "", cause, atMs);
    }
  }

  /** Ends the run's faults. */
  async healAll(): Promise<void> {
    this.#watchesEnd.abort();
    const { subject, view } = this.#context;
    view.faults = (await subject.changeFaults({ kind: "heal", owner: this.#owner })).table;
  }

  /** Removes the run's cordons and taints. What it applied, scaled or restarted stays. */
  undo(): Promise<void> {
    return this.#nodeChanges.undo();
  }
}

function nameText(name: ObjectName): string {
  return objectText(name.resource.slice(0, -1), name);
}
