/** Plays the steps of a tour, one at a time, on the cluster of a story. */
import type { TourView } from "../../addons/dashboard/mod.ts";
import { baseName as basename } from "../../base/paths.ts";
import { errorMessage } from "../../base/errors.ts";
import type { AddOn, ManifestObject } from "../../cluster/model/mod.ts";
import { deleteObject, isAbsent } from "../../cluster/operations/lifecycle/portable.ts";
import { poll } from "../../platform/async/mod.ts";
import { StepRunner } from "../engine/driver/steps.ts";
import type { ObjectName, Step, Variant } from "../engine/file/types.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import { commandOf } from "./commands.ts";
import type { Story } from "./story.ts";
import type { TourStep } from "./tour_files.ts";

export interface TourDeps {
  readonly subject: Subject;
  readonly story: Story;
  /** Resolves when the whole control plane runs. The first step waits for that. */
  readonly ready: Promise<unknown>;
  readonly enableAddOn: (name: AddOn) => Promise<void>;
}

/** How long the end of a step waits for the cluster to become quiet, so that its summary is complete. */
const settleMs = 15_000;
/** An audience should not wait for the timeout of a misspelt name. */
const appearMs = 5_000;

/** Returns the rollback that an abandoned step still needs, because it has made the update and would leave it in place. */
export function owedRollbacks(steps: readonly Step[], doneCount: number): Step[] {
  const isChange = ({ kind }: Step) => kind === "apply" || kind === "restart" || kind === "rollback";
  const last = steps.slice(0, doneCount).findLast(isChange);
  const next = steps.slice(doneCount).find(isChange);
  return last !== undefined && last.kind !== "rollback" && next?.kind === "rollback" ? [next] : [];
}

export class Tour implements AsyncDisposable {
  readonly #steps: readonly TourStep[];
  readonly #deps: TourDeps;
  #at: Pick<TourView, "index" | "state" | "command"> = { index: -1, state: "done", command: "" };
  #playing = { abort: new AbortController(), ended: Promise.resolve() };
  #isClosed = false;

  constructor(steps: readonly TourStep[], deps: TourDeps) {
    this.#steps = steps;
    this.#deps = deps;
  }

  view(): TourView {
    return { ...this.#at, steps: this.#steps.map(({ title, text }) => ({ title, text })) };
  }

  /** Ends and heals the present step, and then plays this one. @returns whether there is such a step */
  play(index: number): boolean {
    const step = this.#steps[index];
    if (step === undefined || this.#isClosed) return false;
    const before = this.#playing;
    const abort = new AbortController();
    before.abort.abort();
    const at = this.#at = { index, state: "running" as TourView["state"], command: "" };
    const ended = before.ended.then(async () => {
      const { story, subject: { platform } } = this.#deps;
      story.isHeld = true;
      try {
        await this.#perform(step.variant, abort.signal, (command) => at.command = command);
        await poll(
          platform,
          { timeoutMs: settleMs, intervalMs: 250, signal: abort.signal },
          () => story.narrator.conclude(platform.clock.monotonic()),
        );
        at.state = "done";
      } catch (error) {
        at.state = "failed";
        const said = { sentence: "stepFailed", values: [errorMessage(error)], tone: "bad" } as const;
        // An abandoned step ends with the abort's reason. Any other error, such as one of its clean-up, is told.
        if (error !== abort.signal.reason && !this.#isClosed) story.narrator.say(platform.clock.monotonic(), said);
      }
      story.narrator.conclude(platform.clock.monotonic(), true);
      story.isHeld = false;
    });
    this.#playing = { abort, ended };
    return true;
  }

  async #perform(
    { cluster, containers, traffic, steps }: Variant,
    signal: AbortSignal,
    onCommand: (text: string) => void,
  ): Promise<void> {
    const { subject, story, ready, enableAddOn } = this.#deps;
    const { view, timeline, narrator } = story;
    const { clock } = subject.platform;
    const announce = (command: string) => {
      onCommand(command);
      narrator.say(clock.monotonic(), { sentence: "command", values: [command], tone: "plain" });
      narrator.disturb(clock.monotonic());
    };
    await ready;
    signal.throwIfAborted();
    await using undo = new AsyncDisposableStack();
    for (const name of cluster?.request.addons ?? []) {
      if (name === "none") continue;
      announce(`sauropod addons enable ${name}`);
      await enableAddOn(name);
    }
    const refusals = new Set<string>();
    const onEvictionRefused = (reason: string) => {
      if (!refusals.has(reason)) {
        narrator.say(clock.monotonic(), { sentence: "refused", values: [reason], tone: "warn" });
      }
      refusals.add(reason);
    };
    const runner = new StepRunner({ subject, view, timeline, containers, signal, onEvictionRefused });
    const added = await this.#missingOf(cluster?.objects ?? []);
    const files = [...new Set(added.map(({ file }) => `-f ${basename(file)}`))].join(" ");
    if (added.length > 0) announce(`kubectl apply ${files}`);
    undo.defer(async () => {
      if (this.#isClosed || added.length === 0) return;
      announce(`kubectl delete ${files}`);
      for (const { object } of added.toReversed()) {
        const failure = await deleteObject(object, subject.transport);
        if (failure !== null && !failure.isNotFound) throw new Error(`${object.metadata?.name}: ${failure.message}`);
      }
    });
    await runner.apply(added);
    const requireObject = async (object: ObjectName) => {
      const waiting = { timeoutMs: appearMs, intervalMs: 250, signal };
      if (await poll(subject.platform, waiting, () => view.get(object) !== undefined)) return;
      throw new Error(`There is no ${object.name} among the ${object.resource}`);
    };
    for (const each of traffic) {
      // A later step may bring the Service.
      if (each.kind === "service" && !steps.some(({ kind }) => kind === "apply")) {
        await requireObject({ resource: "services", namespace: each.namespace, name: each.target });
      }
      if (!story.sends(each.name)) undo.use(await story.send(each));
    }
    const run = async (given: Step, by = runner) => {
      const step = by.resolved(given);
      if (step.kind === "wait") await requireObject(step.object);
      const command = commandOf(step);
      if (command !== null) announce(command);
      // The runner needs the words as they were given, so that a later step can refer to the same target.
      await by.run(given);
    };
    const cordoned = () =>
      new Set(view.nodes.list().filter(({ spec }) => spec?.unschedulable).map(({ metadata }) => metadata?.name));
    const cordonedBefore = cordoned();
    let doneCount = 0;
    undo.defer(async () => {
      if (this.#isClosed) return;
      await runner.healAll();
      const drained = [...cordoned().difference(cordonedBefore)];
      if (drained.length > 0 && steps.some(({ kind }) => kind === "drain")) {
        announce(`kubectl uncordon ${drained.join(" ")}`);
      }
      await runner.undo();
      // The step's own signal is aborted by now.
      const cleaner = new StepRunner({ subject, view, timeline, containers, signal: new AbortController().signal });
      for (const step of owedRollbacks(steps, doneCount)) await run(step, cleaner);
    });
    for (const step of steps) {
      signal.throwIfAborted();
      await run(step);
      doneCount++;
    }
  }

  /** Returns the objects that the cluster lacks. A step adds those, and removes them again when it ends. */
  async #missingOf(objects: readonly ManifestObject[]): Promise<ManifestObject[]> {
    const missing: ManifestObject[] = [];
    for (const each of objects) if (await isAbsent(each.object, this.#deps.subject.transport)) missing.push(each);
    return missing;
  }

  /** Abandons the present step. Its faults end with the cluster. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    this.#playing.abort.abort();
  }
}
