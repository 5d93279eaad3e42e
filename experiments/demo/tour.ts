/** Plays the steps of a tour, one at a time, on the cluster of a story. */
import type { Statement } from "../../addons/dashboard/core/account.ts";
import type { TourView } from "../../addons/dashboard/types.ts";
import { errorMessage } from "../../base/errors.ts";
import type { AddOn, ManifestObject } from "../../cluster/model/mod.ts";
import { deleteObject, isAbsent } from "../../cluster/operations/lifecycle/portable.ts";
import { poll } from "../../platform/async/mod.ts";
import type { ObjectName, Step } from "../engine/experiment_file/types.ts";
import { StepRunner } from "../engine/steps/steps.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import { healAll, isDisturbed, spreadPods } from "./balance.ts";
import { commandOf, fileFlags } from "./commands.ts";
import { taskHoldMs } from "./lessons/checks.ts";
import type { ReadyCheck } from "./lessons/types.ts";
import { pictureOf, type TourStep } from "./plan.ts";
import type { Story } from "./story.ts";

export interface TourDeps {
  readonly subject: Subject;
  readonly story: Story;
  /** Resolves when the whole control plane runs. The first step waits for that. */
  readonly ready: Promise<unknown>;
  /** It is absent in a simulation, which has what it models of the add-ons from the start. */
  readonly enableAddOn?: ((name: AddOn) => Promise<void>) | undefined;
  /** How long a step shows the sound cluster before it acts. */
  readonly leadInMs?: number;
  /** Returns a function that says what a workload lacks. With it, a `wait` can be a task for the reader. */
  readonly checkOf?: (check: ReadyCheck) => () => Statement | null;
}

/** A step that is left within this time does nothing, so that a presenter can pass it. */
const startDelayMs = 600;
/** How long the end of a step waits for the cluster to become quiet, so that its summary is complete. */
const settleMs = 15_000;
/** An audience should not wait for the timeout of a misspelt name. */
const appearMs = 5_000;
/** A step waits this long for its traffic to succeed once, as an experiment does. */
const trafficMs = 35_000;

/** Returns the rollback that an abandoned step still needs, because it has made the update and would leave it in place. */
export function owedRollbacks(steps: readonly Step[], doneCount: number): Step[] {
  const isChange = ({ kind }: Step) => kind === "apply" || kind === "restart" || kind === "rollback";
  const last = steps.slice(0, doneCount).findLast(isChange);
  const next = steps.slice(doneCount).find(isChange);
  return last !== undefined && last.kind !== "rollback" && next?.kind === "rollback" ? [next] : [];
}

export function isWaitForWorkload(step: Step): step is Step & { kind: "wait" } {
  return step.kind === "wait" && step.condition === undefined &&
    ["deployments", "statefulsets", "daemonsets"].includes(step.object.resource);
}

type Position = { -readonly [Field in keyof Omit<TourView, "steps">]: TourView[Field] };

export class Tour implements AsyncDisposable {
  readonly #steps: readonly TourStep[];
  readonly #deps: TourDeps;
  #at: Position = { index: -1, state: "done", command: "", conclusion: [] };
  #playing = { abort: new AbortController(), ended: Promise.resolve() };
  /** Undoes the last step. That waits for the next one, so that the room can look at what the step has left. */
  #undo = new AsyncDisposableStack();
  #isClosed = false;

  constructor(steps: readonly TourStep[], deps: TourDeps) {
    this.#steps = steps;
    this.#deps = deps;
  }

  view(): TourView {
    const steps = this.#steps.map(({ title, text, reason }) => ({ title, text, reason }));
    return { ...this.#at, steps, picture: pictureOf(this.#steps[this.#at.index]) };
  }

  /** Ends the present step, restores the cluster, and then plays this step. @returns whether there is such a step */
  play(index: number): boolean {
    const step = this.#steps[index];
    if (step === undefined || this.#isClosed) return false;
    const before = this.#playing;
    const abort = new AbortController();
    before.abort.abort();
    const at: Position = { index, state: "running", command: "", conclusion: [] };
    this.#at = at;
    this.#playing = { abort, ended: before.ended.then(() => this.#play(step, at, abort.signal)) };
    return true;
  }

  async #play(step: TourStep, at: Position, signal: AbortSignal): Promise<void> {
    const { story, ready, leadInMs = 0, subject: { platform } } = this.#deps;
    const { clock } = platform;
    story.isHeld = true;
    try {
      await platform.timers.sleep(startDelayMs, signal);
      await ready;
      await this.#restore(signal);
      story.traffic.beginStep();
      story.narrator.incident = null;
      story.narrator.disturb(clock.monotonic());
      await platform.timers.sleep(leadInMs, signal);
      await using duringStep = new AsyncDisposableStack();
      await this.#perform(step, { signal, duringStep, onCommand: (command) => at.command = command });
      await this.#settle(signal);
      at.conclusion = story.conclude();
      at.state = "done";
    } catch (error) {
      at.state = "failed";
      // An abandoned step ends with the abort's reason, and gets no summary.
      if (error !== signal.reason && !this.#isClosed) {
        const failure = { sentence: "stepFailed", values: [errorMessage(error)], tone: "bad" } as const;
        story.narrator.say(clock.monotonic(), failure);
        at.conclusion = [...story.conclude(), failure];
      }
    }
    story.isHeld = false;
  }

  async #settle(signal: AbortSignal): Promise<void> {
    const { story, subject } = this.#deps;
    await poll(subject.platform, { timeoutMs: settleMs, intervalMs: 250, signal }, () => story.isQuiet());
  }

  /** Undoes the last step and what was done by hand, so that every step starts from the same cluster. */
  async #restore(signal: AbortSignal): Promise<void> {
    const { subject, story } = this.#deps;
    signal.throwIfAborted();
    const wasDisturbed = isDisturbed(story);
    if (wasDisturbed) {
      story.narrator.say(subject.platform.clock.monotonic(), { sentence: "preparing", values: [], tone: "plain" });
    }
    await healAll(subject, story, signal);
    const undo = this.#undo;
    this.#undo = new AsyncDisposableStack();
    await undo.disposeAsync();
    await spreadPods(subject, story.view, signal);
    // The timeouts of the last step's requests must not count towards this one.
    if (wasDisturbed) await this.#settle(signal);
    signal.throwIfAborted();
  }

  #announce(command: string): void {
    const { story: { narrator }, subject: { platform: { clock } } } = this.#deps;
    narrator.say(clock.monotonic(), { sentence: "command", values: [command], tone: "plain" });
    narrator.disturb(clock.monotonic());
  }

  async #perform(
    { addOns, objects, containers, traffic, steps }: TourStep,
    { signal, duringStep, onCommand }: {
      signal: AbortSignal;
      duringStep: AsyncDisposableStack;
      onCommand(text: string): void;
    },
  ): Promise<void> {
    const { subject, story, enableAddOn } = this.#deps;
    const { view, timeline, narrator } = story;
    const announce = (command: string) => {
      onCommand(command);
      this.#announce(command);
    };
    for (const name of enableAddOn === undefined ? [] : addOns) {
      announce(`sauropod addons enable ${name}`);
      await enableAddOn?.(name);
    }
    const refusals = new Set<string>();
    const onEvictionRefused = (reason: string) => {
      if (!refusals.has(reason)) {
        narrator.say(subject.platform.clock.monotonic(), { sentence: "refused", values: [reason], tone: "warn" });
      }
      refusals.add(reason);
    };
    const runner = new StepRunner({ subject, view, timeline, containers, signal, onEvictionRefused });
    const added = await this.#missingOf(objects);
    if (added.length > 0) {
      announce(`kubectl apply ${fileFlags(added)}`);
      this.#undo.defer(() => this.#delete(added));
      await runner.apply(added);
    }
    const requireObject = async (object: ObjectName) => {
      const waiting = { timeoutMs: appearMs, intervalMs: 250, signal };
      if (await poll(subject.platform, waiting, () => view.get(object) !== undefined)) return;
      throw new Error(`There is no ${object.resource.slice(0, -1)} ${object.name} in namespace ${object.namespace}`);
    };
    let awaitsTraffic = true;
    for (const each of traffic) {
      if (each.kind === "service") {
        const service = { resource: "services", namespace: each.namespace, name: each.target } as const;
        // A later step may bring the Service.
        if (!steps.some(({ kind }) => kind === "apply")) await requireObject(service);
        else if (view.get(service) === undefined) awaitsTraffic = false;
      }
      // Traffic to the control plane is expensive, and keeps a history, so it does not wait for the next step.
      (each.kind === "api" || each.kind === "store" ? duringStep : this.#undo).use(await story.traffic.send(each));
    }
    if (awaitsTraffic) {
      await poll(subject.platform, { timeoutMs: trafficMs, intervalMs: 250, signal }, () => story.traffic.hasBegun);
    }
    const run = async (given: Step, by = runner) => {
      const step = by.resolved(given);
      if (isWaitForWorkload(step) && this.#deps.checkOf !== undefined) {
        // A wait that follows a fault, or that more actions follow, only paces the step.
        const isTask = step.replicas !== 0 &&
          steps.every(({ kind }, i) => kind === "wait" || kind === "apply" && i < doneCount);
        if (isTask || view.get(step.object) === undefined) await this.#awaitReader(step, signal);
      }
      // A wait for a condition takes kinds that the view lacks, and objects that appear later.
      if (step.kind === "wait" && step.condition === undefined) await requireObject(step.object);
      const command = commandOf(step);
      if (command !== null) announce(command);
      // The runner needs the words as they were given, so that a later step can refer to the same target.
      await by.run(given);
    };
    let doneCount = 0;
    this.#undo.defer(async () => {
      await runner.healAll();
      await runner.undo();
      // The step's own signal may be aborted by now.
      const cleaner = new StepRunner({ subject, view, timeline, containers, signal: new AbortController().signal });
      for (const step of owedRollbacks(steps, doneCount)) await run(step, cleaner);
    });
    for (const step of steps) {
      signal.throwIfAborted();
      await run(step);
      doneCount++;
    }
  }

  /**
   * Waits until a workload has as many ready pods as it asked for at first, or as its autoscaler asks for now. One that
   * is yet to be created has no timeout.
   */
  async #awaitReader({ object, replicas, timeoutMs }: Step & { kind: "wait" }, signal: AbortSignal): Promise<void> {
    const { subject: { platform }, story, checkOf } = this.#deps;
    const { view } = story;
    const at = this.#at;
    // The view must first see what the step has just applied.
    await platform.timers.sleep(250, signal);
    const wanted = replicas ?? view.replicasOf(object);
    const isAbsent = view.get(object) === undefined;
    if (!isAbsent && wanted === 0) return;
    const mayShrink = replicas === undefined && story.isAutoscaled(object);
    const findMissing = checkOf?.({ ready: object, replicas: mayShrink ? 1 : wanted });
    let missedAtMs = platform.clock.monotonic();
    const isDone = await poll(platform, {
      timeoutMs: isAbsent ? Infinity : timeoutMs + taskHoldMs,
      intervalMs: 250,
      signal,
    }, () => {
      at.missing = findMissing?.() ?? null;
      if (at.missing !== null) missedAtMs = platform.clock.monotonic();
      return platform.clock.monotonic() - missedAtMs >= taskHoldMs;
    });
    if (!isDone) {
      throw new Error(`${object.resource.slice(0, -1)}/${object.name} was not ready after ${timeoutMs / 1_000} s`);
    }
  }

  /** Returns the objects that the cluster lacks. A step adds those, and the next one removes them again. */
  async #missingOf(objects: readonly ManifestObject[]): Promise<ManifestObject[]> {
    const missing: ManifestObject[] = [];
    for (const each of objects) if (await isAbsent(each.object, this.#deps.subject.transport)) missing.push(each);
    return missing;
  }

  async #delete(objects: readonly ManifestObject[]): Promise<void> {
    this.#announce(`kubectl delete ${fileFlags(objects)}`);
    for (const { object } of objects.toReversed()) {
      const failure = await deleteObject(object, this.#deps.subject.transport);
      if (failure !== null && !failure.isNotFound) throw new Error(`${object.metadata?.name}: ${failure.message}`);
    }
  }

  /** Abandons the present step. Its faults and objects end with the cluster. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    this.#playing.abort.abort();
  }
}
