/** Carries out the steps of a run, and undoes what they have left. */
import { rolloutHistory } from "../../../addons/dashboard/core/rollout.ts";
import type { Deployment, Pod } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { isPodTerminal } from "../../../api/pods.ts";
import * as resources from "../../../api/resources.ts";
import { must } from "../../../base/assert.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { nullIfNotFound } from "../../../client/mod.ts";
import {
  addition,
  type Fault,
  faultKinds,
  type FaultRequest,
  type FaultTable,
  isHealedBy,
  lostNodesOf,
  namesIn,
  planFaults,
  resolveTargets,
  terminationOwner,
  wordsKeyOf,
} from "../../../cluster/host/faults/mod.ts";
import { isReady, type ManifestObject } from "../../../cluster/model/mod.ts";
import { applyObjects } from "../../../cluster/operations/lifecycle/portable.ts";
import { drain } from "../../../cluster/operations/reshape/portable.ts";
import { parseTarget } from "../../../cluster/sim/readiness.ts";
import { notReadyError } from "../../../cluster/system/portable.ts";
import { mapLimit, poll } from "../../../platform/async/mod.ts";
import { objectText } from "../../objects/objects.ts";
import { timerText } from "../analysis/causes.ts";
import { hitsReplicas } from "../plan/replica_targets.ts";
import { randomTarget } from "../experiment_file/references.ts";
import { namespaceOfRequest } from "../experiment_file/steps.ts";
import type { ContainerTimes, ObjectName, PodSelection, Step, Traffic } from "../experiment_file/types.ts";
import { type ClusterView, isClientPod } from "../observers/cluster_view.ts";
import { awaitRecovery, exitDetectionMs } from "../observers/recovery.ts";
import type { Timeline } from "../observers/timeline.ts";
import { chooseComponents } from "../plan/component_targets.ts";
import { restartedNames } from "../plan/restart_targets.ts";
import type { StepReach, StepRow } from "../recording/rows.ts";
import { awaitCondition } from "../setup/conditions.ts";
import { install, type InstallContext } from "../setup/installation.ts";
import { timedFor, withNamespacesFirst } from "../setup/manifests.ts";
import { componentsOf, type Subject } from "../subjects/subject.ts";
import { runApplicationNemesis } from "./application_nemesis.ts";
import { FaultLog } from "./fault_log.ts";
import { chooseMembers } from "./group_members.ts";
import { type NemesisContext, runNemesis } from "./nemesis.ts";
import { NemesisJournal } from "./nemesis_journal.ts";
import { NodeChanges } from "./node_changes.ts";
import { preparePowerLoss } from "./power_loss.ts";
import type { ReplicaSteps } from "./replica_steps.ts";
import { awaitShutdowns } from "./shutdown_step.ts";
import {
  controlPlanesOf,
  type HitSide,
  hitSideOf,
  podDependenciesOf,
  podsWithKeptWrites,
  reachOf,
} from "./step_reach.ts";
import { type Meaning, nodeNamesOf, recall, type StepTarget, StepTargets } from "./step_targets.ts";
import { deleteOnceNotReady } from "./terminated_nodes.ts";
import type { UserCommands } from "./user_commands.ts";

const pollMs = 250;
const concurrentDeletions = 64;
const acknowledgeMs = 10_000;
/** A status lags behind a fault or a change, so `wait` needs its object to stay ready for this long. */
const steadyMs = 1_000;
/** `settle` waits up to this much longer, so that faults do not synchronize with periodic activity. */
const settleJitterMs = 250;
const writingSteps: ReadonlySet<Step["kind"]> = new Set(
  ["drain", "uncordon", "taint", "apply", "scale", "delete", "rollback", "restart"] as const,
);

export interface StepContext {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly timeline: Timeline;
  readonly containers: ContainerTimes;
  /** The traffic whose pods the steps may reach. */
  readonly traffic?: readonly Traffic[];
  /** It decides the random choices of steps. The default is 1. */
  readonly seed?: number;
  readonly signal: AbortSignal;
  /** Runs the user's commands and judges Jobs. A runner without it refuses those steps. */
  readonly commands?: UserCommands;
  readonly onEvictionRefused?: (reason: string) => void;
}

export class StepRunner {
  readonly #context: StepContext;
  readonly #owner: string;
  readonly #nodeChanges: NodeChanges;
  /** The nodes that faults have hit. */
  readonly hitNodes = new Set<string>();
  /** The nodes that a fault, a drain or a NoExecute taint was aimed at, whole or in part. */
  readonly targetedNodes = new Set<string>();
  /** The steps so far. The times are those of the monotonic clock. */
  readonly rows: StepRow[] = [];
  /** The pods that the steps hit, by the indexes of their rows. Only a run with client pods needs them. */
  readonly hits = new Map<number, readonly HitSide[]>();
  readonly #targets: StepTargets;
  /** The meanings of the words of each drain, and those of each fault, by the key of the fault. */
  readonly #drained: Meaning[] = [];
  readonly #faulted = new Map<string, readonly Meaning[]>();
  readonly faultLog: FaultLog;
  /** How many faults of each kind the `nemesis` steps have injected. */
  readonly nemesisCounts: Record<string, number> = {};
  readonly nemesisJournals: NemesisJournal[] = [];
  readonly #random: Prng;
  /** It takes the steps for the user's controller, once that has started. */
  replicas: ReplicaSteps | undefined;

  constructor(context: StepContext) {
    this.#context = context;
    this.faultLog = new FaultLog(context);
    this.#random = prng(context.seed ?? 1);
    this.#targets = new StepTargets(context.view, context.subject.cluster);
    this.#owner = `experiment-${context.subject.platform.random.uuid().slice(0, 8)}`;
    const { client, isShared, directory, platform: { disk } } = context.subject;
    context.view.onFaultsRead = (before, after) => this.#noteNewTargets(before, after);
    this.#nodeChanges = new NodeChanges(
      client,
      isShared && directory !== undefined ? { disk, directory, owner: this.#owner } : null,
    );
  }

  /** @throws CliError or ApiError if the step cannot be carried out */
  async run(given: Step): Promise<void> {
    const replicas = hitsReplicas(given) ? this.replicas : undefined;
    if (given.kind === "fault" && given.isRolling && !replicas) return await this.#restartInTurn(given);
    const step = given.kind === "delete" ? this.resolved(given) : given;
    const { subject: { client, platform }, timeline, signal } = this.#context;
    const isCheckInFault = (step.kind === "run" || step.kind === "exec") &&
      this.#context.view.faults.faults.some(({ owner }) => owner === this.#owner);
    this.rows.push({
      atMs: platform.clock.monotonic(),
      kind: step.kind,
      line: step.line,
      text: step.text,
      ...isCheckInFault && { isCheckInFault },
      ...step.kind === "apply" && step.missed !== undefined && { missed: step.missed },
    });
    if (
      this.#hasClients && "object" in step &&
      (step.kind === "delete" || step.kind === "restart" || step.kind === "scale" || step.kind === "rollback")
    ) {
      this.hits.set(this.rows.length - 1, [{
        objects: [this.#context.view.get(step.object) ?? []].flat(),
        hasComponents: false,
      }]);
    }
    if (replicas !== undefined) return await replicas.run(step);
    const announce = (detail = "") => timeline.add("step", step.text, detail);
    // A write to an apiserver that has just died is not repeated. A read is, and moves the client to one that responds.
    if (writingSteps.has(step.kind) && this.#context.view.faults.faults.length > 0) await client.raw("/version");
    switch (step.kind) {
      case "fault":
        return await this.#inject(step);
      case "heal":
      case "resume":
        return await this.#heal(step.kind === "resume" ? "pause" : undefined, step.target, "by a step");
      case "sleep":
        return await platform.timers.sleep(step.ms, signal);
      case "settle":
        return await this.#settle(step.ms);
      case "nemesis":
        return await this.#runNemesis(step);
      case "run":
      case "exec":
        announce();
        return await this.#commands.check(step);
      case "wait":
        if (step.condition !== undefined) return await awaitCondition(step, step.condition, this.#context);
        if (step.object.resource === "jobs") return await this.#commands.awaitJob(step);
        return await this.awaitReady([step.object], step.timeoutMs, steadyMs, step.replicas);
      case "drain": {
        const meanings = await this.#targets.meaningsOf(step.target);
        const names = requireNodes(step.target, meanings[0].targets);
        this.#drained.push(...meanings);
        this.#noteReach([meanings[0].targets]);
        announce(names.join(", "));
        for (const name of names) {
          if (!this.#context.view.nodes.get(name)?.spec?.unschedulable) await this.#nodeChanges.willCordon(name);
        }
        return await drain({ client, platform, waitMs: step.timeoutMs, intervalMs: 1_000, signal }, names, {
          force: false,
          spares: isClientPod,
          onRefused: this.#context.onEvictionRefused,
        });
      }
      case "uncordon": {
        const names = requireNodes(step.target, this.#recalled(step) ?? await this.#targets.resolve(step.target));
        announce(names.join(", "));
        for (const name of names) await this.#nodeChanges.uncordon(name);
        return;
      }
      case "taint": {
        const targets = this.#recalled(step) ?? await this.#targets.resolve(step.target);
        const names = requireNodes(step.target, targets);
        if (step.taint.effect === "NoExecute") this.#noteReach([targets]);
        announce(`${step.taint.key}:${step.taint.effect} on ${names.join(", ")}`);
        for (const node of names) await this.#nodeChanges.taint(node, step.taint);
        return;
      }
      case "apply":
        announce();
        return await this.apply(step.objects);
      case "scale":
        announce(`to ${step.replicas}`);
        return await this.#patch(step.object, { spec: { replicas: step.replicas } });
      case "delete":
        return await this.#delete(step);
      case "rollback":
        announce();
        return await this.#rollBack(step.object);
      case "restart": {
        announce();
        // The time becomes part of the pods' names, which in a simulation must depend only on the file and the seed.
        const atMs = this.#context.subject.system === "virtual" ? this.rows.length * 1_000 : platform.clock.now();
        const annotations = { "kubectl.kubernetes.io/restartedAt": new Date(atMs).toISOString() };
        return await this.#patch(step.object, { spec: { template: { metadata: { annotations } } } });
      }
    }
  }

  /** Whether a fault lasts, of the cluster or of a replica. */
  get isBroken(): boolean {
    return this.#context.view.faults.faults.length > 0 || this.replicas?.hasFaults === true;
  }

  get #hasClients(): boolean {
    return this.#context.traffic?.some(({ kind }) => kind === "pod") ?? false;
  }

  get #commands(): UserCommands {
    const { commands } = this.#context;
    if (commands === undefined) throw notReadyError("only chaos run takes commands and Jobs as steps");
    return commands;
  }

  /** Returns the step with a name in the place of `node-of/`, `zone-of/` or `pod-of/`. @throws CliError if that selects nothing */
  resolved(step: Step): Step {
    if (step.kind === "fault") {
      const targets = step.request.targets.map((each) => each.match(randomTarget) ? each : this.#targets.placed(each));
      return { ...step, request: { ...step.request, targets } };
    }
    if ("target" in step && step.target !== undefined) {
      const recalled = this.#recalled(step)?.map(({ name }) => name).join(",");
      return { ...step, target: recalled ?? this.#targets.placed(step.target) };
    }
    if (step.kind !== "delete" || !("object" in step) || step.object.resource === "pods") return step;
    const [name] = this.#context.view.podsOf(step.object).map(({ metadata }) => metadata?.name ?? "").sort();
    if (name === undefined) throw notReadyError(`${nameText(step.object)} has no pod`);
    return { ...step, object: { ...step.object, resource: "pods", name } };
  }

  /** Returns what the step's words meant in a drain that it undoes, or in a fault that still lasts. */
  #recalled({ kind, target = "" }: Step & { target: string | undefined }): StepTarget[] | undefined {
    if (kind === "drain") return undefined;
    return (kind === "uncordon" ? recall(target, this.#drained) : undefined) ?? recall(target, this.#lastingMeanings());
  }

  /** The faults of one step share their meanings, and a selector may stand for thousands of faults. */
  #lastingMeanings(): Meaning[] {
    return [
      ...new Set(this.#context.view.faults.faults.flatMap((each) => this.#faulted.get(wordsKeyOf(each)) ?? [])),
    ];
  }

  /** Adds to the timeline each pod that a fault of this run has followed since its injection. */
  #noteNewTargets(before: FaultTable, after: FaultTable): void {
    const { view, timeline } = this.#context;
    const known = new Set(before.faults.flatMap(podMarksOf));
    for (const fault of after.faults.filter(({ owner }) => owner === this.#owner)) {
      const added = new Set(podMarksOf(fault)).difference(known);
      if (added.size === 0) continue;
      const cause = `${fault.verb} ${fault.intent?.targets.join(" ")} now reaches it`;
      for (const { metadata } of view.pods.list()) {
        if (added.has(`${fault.verb} ${metadata?.uid}`)) timeline.add("affected", objectText("pod", metadata), cause);
      }
    }
  }

  /** Completes the row of the step that is about to act. */
  #noteReach(
    sides: readonly (readonly StepTarget[])[],
    faults: readonly Fault[] = [],
    kept: readonly string[] = [],
  ): StepReach {
    const { subject, view, traffic = [] } = this.#context;
    const reach = { ...reachOf(sides, faults, { view, traffic }), ...kept.length > 0 && { podsWithKeptWrites: kept } };
    this.rows.push({ ...must(this.rows.pop(), "a step has begun"), atMs: subject.platform.clock.monotonic(), reach });
    for (const { nodes, pods, instances } of sides.flat()) {
      const workers = instances.flatMap(({ worker }) => worker?.node ?? []);
      for (const name of [...nodes, ...pods.map(({ node }) => node)].map(({ name }) => name)) {
        this.targetedNodes.add(name);
      }
      for (const name of workers) this.targetedNodes.add(name);
    }
    if (this.#hasClients) this.hits.set(this.rows.length - 1, sides.map((side) => hitSideOf(side, faults, view)));
    return reach;
  }

  /**
   * @param workloadGapMs the pause after each workload
   * @param installing is given before the traffic starts, when an object may wait for its operator
   */
  async apply(objects: readonly ManifestObject[], workloadGapMs = 0, installing?: InstallContext): Promise<void> {
    const { subject, containers } = this.#context;
    const timed = objects.map((each) => ({ ...each, object: timedFor(subject, each.object, containers) }));
    if (objects.length === 0) return;
    const { items: namespaces } = await subject.client.list(resources.namespaces);
    const ordered = withNamespacesFirst(timed, new Set(namespaces.map(({ metadata }) => metadata?.name)));
    if (installing !== undefined && subject.dial !== null) return await install(ordered, installing);
    for (const each of ordered) {
      await applyObjects([each], subject.transport, subject.platform);
      if (workloadGapMs > 0 && each.object.apiVersion === "apps/v1") await subject.platform.timers.sleep(workloadGapMs);
    }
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
      if (found !== undefined) {
        unready = found;
        sinceMs = platform.clock.monotonic();
      }
      // The time is a multiple of the interval, so without rounding the error of a subtraction would decide the poll.
      return found === undefined && Math.round(platform.clock.monotonic() - sinceMs) >= forMs;
    });
    if (isDone || unready === undefined) return;
    throw notReadyError(`${nameText(unready)} is not ready after ${timerText(timeoutMs)}${this.#whyUnready(unready)}`);
  }

  /** Pods on a lost node keep their status for a while, and so does the node, but neither counts as ready. */
  #isReady(name: ObjectName): boolean {
    const { subject, view } = this.#context;
    const object = view.get(name);
    if (object === undefined) return false;
    const lost = lostNodesOf(view.faults, subject.cluster.instances);
    const isRunning = (pod: Readonly<Pod>) =>
      !lost.has(pod.spec?.nodeName ?? "") && view.runningSince(pod, pod.spec?.containers[0]?.name ?? "") !== undefined;
    if (name.resource === "services") {
      const ready = view.endpointsOf(`${name.namespace}/${name.name}`).filter((each) =>
        each.conditions?.ready !== false
      );
      const pods = ready.flatMap((each) => view.podOfEndpoint(each, name.namespace) ?? []);
      return ready.length > 0 && pods.every(isRunning);
    }
    if (!parseTarget(`${name.resource}/${name.name}`).isReady(object)) return false;
    if (name.resource === "nodes") return !lost.has(name.name);
    // A workload's status lags behind its pods, and does so for long if its controller is slow or down.
    const readyPods = view.podsOf(name).filter(isReady);
    return readyPods.length >= view.replicasOf(name) && readyPods.every(isRunning);
  }

  #whyUnready(name: ObjectName): string {
    const { view } = this.#context;
    if (view.get(name) === undefined) return ": it does not exist";
    const { metadata, status } = view.podsOf(name).find((pod) => !isReady(pod)) ?? {};
    if (status === undefined && awaitsDeletions(view.get(name), view.podsOf(name).length)) {
      return ": its update strategy is OnDelete, so a pod is updated only when a step deletes it";
    }
    const waiting = [...status?.initContainerStatuses ?? [], ...status?.containerStatuses ?? []]
      .find(({ state }) => state?.waiting)?.state?.waiting;
    const why = waiting?.message ?? waiting?.reason ?? status?.conditions?.find((each) => each.message)?.message;
    return why === undefined ? "" : `: ${objectText("pod", metadata)}: ${why}`;
  }

  async #delete(step: Step & { kind: "delete" }): Promise<void> {
    const { subject: { client }, timeline } = this.#context;
    const pods = "object" in step ? [step.object] : await this.#choosePods(step.pods);
    timeline.add("step", step.text, pods.length > 3 ? `${pods.length} pods` : pods.map(nameText).join(", "));
    const options = omitUndefined({ gracePeriodSeconds: step.gracePeriodSeconds });
    await mapLimit(pods, concurrentDeletions, async ({ name, namespace }) => {
      const deletion = client.delete(resources.pods, name, namespace, options);
      // A selected pod may have gone by itself since it was listed.
      await ("object" in step ? deletion : deletion.catch(nullIfNotFound));
    });
  }

  /** Client pods are never chosen. @throws CliError if no other pod matches */
  async #choosePods({ namespace, labelSelector, isOne }: PodSelection): Promise<ObjectName[]> {
    const { items } = await this.#context.subject.client.list<Pod>(resources.pods, { namespace, labelSelector });
    const matching = items.filter((pod) =>
      !isClientPod(pod) && !(isOne && (isPodTerminal(pod) || pod.metadata?.deletionTimestamp !== undefined))
    );
    if (matching.length === 0) throw notReadyError(`No pod in namespace "${namespace}" matches ${labelSelector}`);
    const chosen = isOne ? matching.splice(this.#random.int(matching.length), 1) : matching;
    if (this.#hasClients) this.hits.set(this.rows.length - 1, [{ objects: chosen, hasComponents: false }]);
    return chosen.map(({ metadata }) => ({ resource: "pods", namespace, name: metadata?.name ?? "" }));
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

  /** Returns a node that a fault will hit, if there is one. The step itself reports a target that selects nothing. */
  async firstNodeOf(step: Step | undefined): Promise<string | undefined> {
    if (step?.kind !== "fault") return undefined;
    const [side = ""] = step.request.targets.flatMap((each) => each.split("|"));
    if (side.match(randomTarget)) return undefined;
    return nodeNamesOf(await this.#targets.resolve(side).catch(() => []))[0];
  }

  async #inject(step: Step & { kind: "fault" }): Promise<void> {
    const request = await this.#withChosenComponents(step.request);
    const { subject, view, timeline, signal, traffic = [] } = this.#context;
    const targets = request.targets.map((each) => this.#targets.placed(each));
    const namespace = namespaceOfRequest(request);
    if (step.terminates && subject.isShared) {
      throw notReadyError("it cannot be undone, and this cluster outlives the run");
    }
    const planning = planFaults(
      { ...request, targets },
      step.terminates ? terminationOwner : this.#owner,
      subject.cluster,
    );
    const resolving = Promise.all(
      request.targets.flatMap((each) => each.split("|")).map((side) => this.#targets.meaningsOf(side, namespace)),
    );
    // Both see the same placement of the pods. The plan has the better message for a target that is wrong.
    await Promise.allSettled([planning, resolving]);
    // A fault with an intent follows its selector, and would switch a machine on again when its Node is deleted.
    const faults: Fault[] = step.terminates ? (await planning).map(({ intent: _, ...fault }) => fault) : await planning;
    const meanings = await resolving;
    // The words of a random choice, too, keep their meaning while the fault lasts.
    const drawn = step.request.targets.flatMap((each) => each.split("|"))
      .flatMap((words, i) => words.match(randomTarget) ? [{ words, targets: meanings[i]?.[0].targets ?? [] }] : []);
    for (const fault of faults) this.#faulted.set(wordsKeyOf(fault), [...meanings.flat(), ...drawn]);
    const listed = meanings.map(([whole]) => whole.targets);
    const terminated = step.terminates ? listed.flat().flatMap((each) => requireNodes(each.name, [each])) : [];
    const reached = new Set(faults.flatMap((fault) => [...componentsOf(fault)]));
    const kept = await podsWithKeptWrites(listed.flat(), faults, { view, cluster: subject.cluster });
    const noteLosses = await preparePowerLoss(faults, this.rows.length, this.#context);
    const coming = await this.faultLog.expect(request, faults, listed.flat());
    signal.throwIfAborted();
    const { unaffected } = this.#noteReach(
      faultKinds[request.verb].takes === "sides" ? listed : [listed.flat()],
      faults,
      kept,
    );
    const firstEvent = timeline.events.length;
    for (const { targets, lines, outages = [], shutdown } of faults) {
      timeline.add(
        "fault",
        targets[0] ?? "",
        lines.length > 3 ? `${request.verb} ${targets.at(-1)}` : lines.join("; "),
      );
      for (const { scope, name } of outages) if (scope === "node") this.hitNodes.add(name);
      for (const name of shutdown?.nodes ?? []) this.hitNodes.add(name);
    }
    // The pods of DNS and of the Ingress controller have no volume that a fault of disks could reach.
    const sparesDependencies = unaffected.length > 0 || faultKinds[request.verb].needsFaultyDisks;
    const dependencies = [
      ...sparesDependencies ? [] : podDependenciesOf(listed.flat(), { view, traffic }),
      ...controlPlanesOf(listed.flat(), view, coming.storeLeader?.name ?? ""),
    ];
    for (const { object, cause } of dependencies) timeline.add("affected", object, cause);
    const { table, silent, appliedAtMs } = await subject.changeFaults(addition(faults));
    view.faults = table;
    coming.injected(appliedAtMs);
    void deleteOnceNotReady(terminated, this.#context);
    const isUnaware = (name: string) => reached.has(name) && !namesIn(table, "component").has(name);
    if (silent.some(isUnaware)) await this.#awaitAcknowledgement(isUnaware);
    if (subject.system !== "virtual") timeline.noteInEffect("fault", firstEvent);
    await noteLosses();
    await awaitShutdowns(faults, { subject, view, timeline, signal });
    const forMs = request.options.for;
    if (typeof forMs !== "number") return;
    await subject.platform.timers.sleep(forMs, signal);
    await this.#end(faults, `for ${timerText(forMs)}`);
  }

  /** Each shutdown is a row of its own. The next begins when every component that no other fault holds is ready again. */
  async #restartInTurn({ request, line }: Step & { kind: "fault" }): Promise<void> {
    const { subject: { cluster, platform }, view, signal } = this.#context;
    const { targets } = await this.#withChosenComponents(request);
    for (const name of await restartedNames(targets.join(","), cluster)) {
      await this.run({ kind: "fault", request: { ...request, targets: [name] }, line, text: `restart ${name}` });
      await this.#heal("shutdown", name, "for its restart");
      await awaitRecovery(cluster, platform, signal, namesIn(view.faults, "component"));
    }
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

  async #settle(calmMs: number): Promise<void> {
    const { subject: { cluster, platform }, timeline, signal } = this.#context;
    const sinceFaultMs = platform.clock.monotonic() - (this.faultLog.records.at(-1)?.at ?? -Infinity);
    await platform.timers.sleep(Math.max(0, exitDetectionMs - sinceFaultMs), signal);
    await this.faultLog.awaitElection();
    await awaitRecovery(cluster, platform, signal);
    await this.replicas?.settle();
    timeline.add("recovered", "cluster", "every component is ready");
    await platform.timers.sleep(calmMs + this.#random.int(settleJitterMs), signal);
    this.faultLog.noteSettled();
  }

  async #runNemesis({ ms, aim, line }: Step & { kind: "nemesis" }): Promise<void> {
    const { subject, view, signal } = this.#context;
    const journal = new NemesisJournal(subject.platform.clock);
    this.nemesisJournals.push(journal);
    const context: NemesisContext = {
      journal,
      subject,
      signal,
      random: this.#random,
      inject: (request) =>
        this.run({ kind: "fault", request, line, text: [request.verb, ...request.targets].join(" ") }),
      heal: async (verbs) => {
        for (const verb of verbs) await this.#heal(verb, undefined, "by the nemesis");
      },
      onFault: (kind) => void (this.nemesisCounts[kind] = (this.nemesisCounts[kind] ?? 0) + 1),
    };
    if (aim !== undefined) {
      return await runApplicationNemesis(ms, aim, { ...context, view }).finally(() => journal.noteIdleTime());
    }
    // The nemesis of the store ends by requiring that the store has recovered.
    await runNemesis(ms, context).finally(() => journal.steps.push({ settle: "1s" }));
  }

  /** Waits for a leader if the request names one, since an election may be under way, and resolves `one-of/` and its like. */
  async #withChosenComponents(request: FaultRequest): Promise<FaultRequest> {
    const { subject: { cluster, platform }, signal } = this.#context;
    const words = request.targets.join(",");
    const leading = request.options.leader === true
      ? words
      : /(^|[,|]|machine-of\/)leader(?![\w-])/.test(words)
      ? "leader"
      : /\b(?:leader|follower)-of\/([\w-]+)/.exec(words)?.[1] ?? "";
    if (leading !== "" && !/[/=]/.test(leading)) {
      const options = { namespace: "default", kindMeans: "leader" } as const;
      const hasLeader = () => resolveTargets(leading, cluster, options).then(() => true, () => false);
      await poll(platform, { timeoutMs: acknowledgeMs, intervalMs: pollMs, signal }, hasLeader);
    }
    const draw = (bound: number) => this.#random.int(bound);
    const sides = await chooseMembers(request.targets, namespaceOfRequest(request), this.#context, draw);
    return { ...request, targets: await Promise.all(sides.map((each) => chooseComponents(each, cluster, draw))) };
  }

  async #heal(verb: string | undefined, target: string | undefined, cause: string): Promise<void> {
    const own = this.#context.view.faults.faults.filter((each) =>
      each.owner === this.#owner && (verb ?? each.verb) === each.verb
    );
    if (target === undefined) {
      this.replicas?.heal(verb, cause);
      return await this.#end(own, cause);
    }
    // Pods and roles such as `leader` have moved since the fault, so its own words mean what they meant then.
    const isKnown = own.some(({ targets }) => targets.includes(target));
    const meant = recall(target, this.#lastingMeanings()) ?? (isKnown ? [] : await this.#targets.resolve(target));
    const names = new Set([...isKnown ? [target] : [], ...meant.map(({ name }) => name)]);
    // A selector's fault may have moved to pods that it did not mean at first.
    const selectors = new Set(meant.flatMap(({ selector }) => selector ?? []));
    const chosen = own.filter(({ targets, intent }) =>
      targets.some((name) => names.has(name)) ||
      intent?.targets.some((side) => [...selectors].some((selector) => `,${side},`.includes(`,${selector},`)))
    );
    if (chosen.length === 0) throw notReadyError(`this run has no such fault of ${[...names].join(", ")}`);
    await this.#end(chosen, cause);
  }

  async #end(faults: readonly Fault[], cause: string): Promise<void> {
    const { subject, view, timeline } = this.#context;
    const atMs = subject.platform.clock.monotonic();
    const firstEvent = timeline.events.length;
    this.faultLog.noteHealing(faults);
    for (const [verb, some] of Map.groupBy(faults, ({ verb }) => verb)) {
      const change = { kind: "heal", owner: this.#owner, verb } as const;
      // A selector may stand for thousands of faults, which one change can end.
      const isAll = some.length === view.faults.faults.filter((each) => isHealedBy(change, each)).length;
      const changes = isAll ? [change] : some.map(({ targets }) => ({ ...change, target: targets.at(-1) ?? "" }));
      for (const each of changes) view.faults = (await subject.changeFaults(each)).table;
      for (const { targets } of some) timeline.add("healed", targets[0] ?? "", cause, atMs);
    }
    if (subject.system !== "virtual") timeline.noteInEffect("healed", firstEvent);
  }

  /** Ends the run's faults. */
  async healAll(): Promise<void> {
    this.faultLog.endWatches();
    this.replicas?.heal(undefined, "at the end");
    const { subject, view } = this.#context;
    view.faults = (await subject.changeFaults({ kind: "heal", owner: this.#owner })).table;
  }

  /** Removes the run's cordons and taints. What it applied, scaled or restarted stays. */
  undo(): Promise<void> {
    return this.#nodeChanges.undo();
  }
}

/** Whether a workload has outdated pods that its controller does not replace. */
function awaitsDeletions(workload: unknown, podCount: number): boolean {
  const updated = getPath(workload, "status", "updatedReplicas") ??
    getPath(workload, "status", "updatedNumberScheduled");
  return getPath(workload, "spec", "updateStrategy", "type") === "OnDelete" && Number(updated ?? 0) < podCount;
}

function podMarksOf({ verb, podUids = [] }: Fault): string[] {
  return podUids.map((uid) => `${verb} ${uid}`);
}

function requireNodes(words: string, targets: readonly StepTarget[]): string[] {
  const names = nodeNamesOf(targets);
  if (names.length === 0) throw notReadyError(`${words} is not a node or a zone`);
  return names;
}

function nameText(name: ObjectName): string {
  return objectText(name.resource.slice(0, -1), name);
}
