/**
 * The model of the next actions of Kubernetes's kubelet for a pod, and of its status. It follows `computePodActions`,
 * `computeInitContainerActions` and `killContainer` in pkg/kubelet/kuberuntime, `getPhase` in kubelet_pods.go, and
 * `SyncTerminatingPod` in kubelet.go, and shares no code with our kubelet. tests/README.md lists what it leaves open.
 */
import { ContainerModel, type Kill } from "./container_model.ts";
import type { Entry, PodStory } from "./story.ts";

/** The reasons for which a pod stops for good. A pod is `done` when none of its main containers will run on. */
type Ending = "delete" | "shutdown" | "deadline" | "initFailed" | "done";

/** An action is taken between these times, or as soon as it is predicted, whichever is later. */
export interface Window {
  readonly fromMs: number;
  readonly byMs: number;
}

const atOnce: Window = { fromMs: 0, byMs: 0 };

export class PodModel {
  readonly containers: readonly ContainerModel[];
  /** When the pod last got a reason to stop for good. */
  endingMs = -Infinity;
  readonly #story: PodStory;
  readonly #inits: readonly ContainerModel[];
  readonly #mains: readonly ContainerModel[];
  #sandboxes = 0;
  #sandbox: "none" | "starting" | "ready" = "none";
  /** The number of init containers that have completed, or as sidecars started, in this sandbox. */
  #initialized = 0;
  #ending: Ending | null = null;
  /** Whether an incident has met a pod that was already ending, or whose sandbox was being replaced. */
  #isOutcomeOpen = false;
  /** Whether a container has ended during a kill that does not end the pod, so that Kubernetes's status is out of date. */
  #isStatusStale = false;
  /** The times at which containers have ended without a signal, or probes have had a result. */
  readonly #changesMs = new Set<number>();

  constructor(story: PodStory, slackMs: number) {
    this.#story = story;
    this.containers = story.containers.map((each) => new ContainerModel(each, story.restartPolicy, slackMs));
    this.#inits = this.containers.filter(({ story }) => story.role !== "main");
    this.#mains = this.containers.filter(({ story }) => story.role === "main");
  }

  container(name: string): ContainerModel {
    const found = this.containers.find(({ story }) => story.name === name);
    if (found === undefined) throw new RangeError(`The pod has no container ${name}`);
    return found;
  }

  get #isAnyRunning(): boolean {
    return this.containers.some((each) => each.isRunning);
  }

  apply(entry: Entry): void {
    const { atMs } = entry;
    if ("name" in entry) this.#applyToContainer(this.container(entry.name), entry);
    else if (entry.type === "sandbox") {
      if (this.#sandboxes++ > 0) this.#inits.forEach((each) => each.purge(atMs));
      this.#sandbox = "starting";
      this.#initialized = 0;
    } else if (entry.type === "sandboxReady") this.#sandbox = "ready";
    else if (entry.type === "sandboxLost") this.#loseSandbox(atMs);
    else if (entry.type === "delete") this.#end("delete", entry.graceSeconds, atMs);
    else if (entry.type === "deadline") this.#end("deadline", this.#story.terminationGracePeriodSeconds, atMs);
    else if (entry.type === "shutdown") {
      this.#end("shutdown", Math.min(entry.graceSeconds, this.#story.terminationGracePeriodSeconds), atMs);
    }
    if (this.#ending === null && this.#sandbox === "ready") this.#sync(atMs);
    // A start that was under way when the pod began to end is killed too.
    if (this.#ending !== null && entry.type === "start") this.#killLateStart(this.container(entry.name), atMs);
    if (this.containers.every(({ kill }) => kill === null)) this.#isStatusStale = false;
  }

  /** Returns the actions that come next, such as `start app`, without the probes. */
  nextActions(): Map<string, Window> {
    const actions = new Map<string, Window>();
    for (const each of this.containers) {
      if (each.kill !== null && !each.kill.isSignalled) actions.set(...this.#nextStepOfKill(each, each.kill));
    }
    if (this.#ending !== null) return actions;
    if (this.#sandbox === "none" && !this.#isAnyRunning) return actions.set("sandbox", atOnce);
    if (this.#sandbox !== "ready") return actions;
    const isBlocked = this.containers.some(({ kill }) => kill !== null);
    for (const each of this.containers.filter((each) => this.#needsStart(each))) {
      const { fromMs, byMs } = each.restartWindow;
      actions.set(`start ${each.story.name}`, { fromMs, byMs: isBlocked ? Infinity : byMs });
    }
    return actions;
  }

  /** Returns the fields of the status that are certain, such as `phase` and `app.ready`. */
  status(): Record<string, unknown> {
    const isOver = this.#ending !== null && !this.#isAnyRunning;
    const isReplacingSandbox = this.#sandboxes > 1 && this.#initialized < this.#inits.length;
    const status: Record<string, unknown> = { isTerminal: isOver };
    if (isOver && !this.#isOutcomeOpen && !isReplacingSandbox) Object.assign(status, this.#outcome());
    if (!isOver && !isReplacingSandbox) status.phase = this.#mains.every((it) => it.starts > 0) ? "Running" : "Pending";
    // A change at the very moment of the deadline may or may not be in the last status before `killPod`.
    const isTie = this.#ending === "deadline" && this.#changesMs.has(this.endingMs) && !isOver;
    if (this.#isStatusStale || isTie) return status;
    const hasFailed = this.#ending === "deadline" || this.#ending === "initFailed";
    const serving = this.containers.filter(({ story }) => story.role !== "init");
    if (!this.#isOutcomeOpen || isOver) status.ready = !hasFailed && serving.every((each) => each.isReady);
    for (const each of this.containers.filter(({ wasPurged }) => !wasPurged)) {
      const { name, role } = each.story;
      status[`${name}.restartCount`] = Math.max(0, each.starts - 1);
      status[`${name}.running`] = each.isRunning;
      if (each.exitCode !== null) status[`${name}.exitCode`] = each.exitCode;
      if (role === "init" || (this.#isOutcomeOpen && !isOver)) continue;
      status[`${name}.started`] = each.isStarted;
      status[`${name}.ready`] = each.isReady;
    }
    return status;
  }

  #outcome(): Record<string, unknown> {
    if (this.#ending === "deadline") return { phase: "Failed", reason: "DeadlineExceeded" };
    const phase = this.#mains.every(({ exitCode }) => exitCode === 0) ? "Succeeded" : "Failed";
    if (this.#ending !== "shutdown") return { phase };
    // The shutdown's reason is kept only if the final phase is the one that the shutdown set (`generateAPIPodStatus`).
    return { phase, reason: phase === "Failed" ? "Terminated" : undefined, isDisrupted: true };
  }

  #applyToContainer(container: ContainerModel, entry: Entry): void {
    const { kill } = container;
    if (entry.type === "start") container.start(this.#sandboxes, entry.atMs);
    else if (entry.type === "imageChange") container.changeImage(entry.atMs);
    else if (entry.type === "preStop" && kill !== null) kill.hook = "running";
    else if (entry.type === "preStopEnd" && kill !== null) kill.hook = "ended";
    else if (entry.type === "stop" && kill !== null) kill.isSignalled = true;
    else if (entry.type === "exit") {
      // In a new sandbox, the sync of the kill starts only the first init container.
      const isSameSync = kill?.restarts === true && (this.#sandbox === "ready" || this.#inits.length === 0);
      container.exit(entry.code, isSameSync, entry.atMs);
      if (!kill?.isSignalled) this.#changesMs.add(entry.atMs);
      if (!container.isShownRunning) this.#isStatusStale = true;
      // `SyncTerminatingPod` generates the next status only when `killPod` has returned.
      if (!this.#isAnyRunning) {
        for (const each of this.containers) if (each.isShownRunning) each.reportExit(entry.atMs);
      }
    } else if (entry.type === "probeEnd") {
      this.#changesMs.add(entry.atMs);
      const { isStarted } = container;
      container.probes.get(entry.kind)?.end(entry.outcome, entry.atMs);
      if (container.isStarted && !isStarted) container.openProbes(entry.atMs);
    }
  }

  #sync(atMs: number): void {
    const graceSeconds = this.#story.terminationGracePeriodSeconds;
    // The latest container in the sandbox decides, so a sidecar that has ended holds up a successor that has not begun.
    const latest = this.containers.findLastIndex(({ sandbox }) => sandbox === this.#sandboxes);
    if (latest < this.#inits.length) this.#initialized = Math.max(0, latest);
    for (const each of this.#inits.slice(this.#initialized)) {
      if (each.sandbox !== this.#sandboxes) break;
      const isInit = each.story.role === "init";
      if (isInit && !each.isRunning && each.exitCode !== 0 && !each.restarts) {
        return this.#end("initFailed", graceSeconds, atMs);
      }
      if (isInit ? each.exitCode !== 0 : !each.isStarted) break;
      this.#initialized++;
    }
    const isKept = (each: ContainerModel) => {
      if (!each.isRunning) return each.starts === 0 || each.restarts;
      return each.hasOldImage || each.failedProbe === undefined || each.policy !== "Never";
    };
    if (!this.#mains.some(isKept)) return this.#end("done", graceSeconds, atMs);
    for (const each of this.containers) {
      if (!each.isRunning || each.kill !== null || each.story.role === "init") continue;
      const probe = each.failedProbe?.story;
      if (each.hasOldImage && (each.story.role === "main" || each.isStarted)) {
        this.#kill(each, graceSeconds, true, atMs);
      } else if (probe !== undefined) {
        this.#kill(each, probe.terminationGracePeriodSeconds ?? graceSeconds, each.policy !== "Never", atMs);
      }
    }
  }

  #needsStart(container: ContainerModel): boolean {
    if (container.isRunning) return false;
    if (container.story.role === "main") {
      return this.#initialized === this.#inits.length && (container.starts === 0 || container.restarts);
    }
    const index = this.#inits.indexOf(container);
    return index === this.#initialized || (index < this.#initialized && container.story.role === "sidecar");
  }

  #loseSandbox(atMs: number): void {
    if (this.#ending !== null || this.#sandbox !== "ready") return;
    this.#sandbox = "none";
    const graceSeconds = this.#story.terminationGracePeriodSeconds;
    if (this.#story.restartPolicy === "Never") this.#end("done", graceSeconds, atMs);
    else this.#killPod(graceSeconds, true, atMs);
  }

  #end(ending: Ending, graceSeconds: number, atMs: number): void {
    if (this.#ending !== null && !this.#isAnyRunning) return;
    // A container in a back-off shows as waiting, unless its pod is deleted, and then does not count as a success.
    const hidesSuccess = ending === "shutdown" && this.#mains.some((each) => each.exitCode === 0 && each.restarts);
    this.#isOutcomeOpen = this.#ending !== null || hidesSuccess;
    if (this.#ending === null) {
      for (const each of this.containers) each.isShownRunning = each.isRunning && each.kill === null;
    }
    this.#ending = ending;
    this.endingMs = atMs;
    // A terminating pod gets at least a second (`calculateEffectiveGracePeriod`); one that is done is not terminating yet.
    this.#killPod(ending === "done" ? graceSeconds : Math.max(1, graceSeconds), false, atMs);
    for (const { probes } of this.containers) {
      probes.get("liveness")?.close();
      probes.get("startup")?.close();
      // A probe worker exits once the kubelet's own copy of the status has a terminal phase.
      if (ending !== "delete" && ending !== "done") probes.get("readiness")?.close();
    }
  }

  #killPod(graceSeconds: number, restarts: boolean, atMs: number): void {
    const mayBeLate = this.containers.some(({ kill }) => kill !== null);
    for (const each of this.containers.filter(({ isRunning }) => isRunning)) {
      const kill = each.kill ??= { ...killOf(each, graceSeconds, restarts, atMs), isOfPod: true };
      kill.endsMs = Math.min(kill.endsMs, atMs + graceSeconds * 1000);
      kill.mayBeLate = mayBeLate;
    }
  }

  #killLateStart(container: ContainerModel, atMs: number): void {
    for (const probe of container.probes.values()) probe.close();
    container.kill = { ...killOf(container, 1, false, atMs), mayBeLate: true };
    this.#isOutcomeOpen = true;
  }

  #kill(container: ContainerModel, graceSeconds: number, restarts: boolean, atMs: number): void {
    const mayBeLate = this.containers.some(({ kill }) => kill !== null);
    container.kill = { ...killOf(container, graceSeconds, restarts, atMs), mayBeLate };
  }

  /** SIGTERM follows the hook and, for a sidecar, the end of the containers after it, but not later than the grace period. */
  #nextStepOfKill(container: ContainerModel, kill: Kill): [string, Window] {
    const { name, role } = container.story;
    const after = (fromMs: number) => ({ fromMs, byMs: kill.mayBeLate ? Infinity : fromMs });
    if (kill.hook === "due") return [`preStop ${name}`, after(0)];
    const later = this.containers.slice(this.containers.indexOf(container) + 1);
    const waitsForTurn = kill.isOfPod && role === "sidecar" &&
      later.some((it) => it.isRunning && it.story.role !== "init");
    return [`stop ${name}`, after(kill.hook === "running" || waitsForTurn ? kill.endsMs : 0)];
  }
}

function killOf({ story }: ContainerModel, graceSeconds: number, restarts: boolean, atMs: number): Kill {
  return {
    sinceMs: atMs,
    endsMs: atMs + graceSeconds * 1000,
    isOfPod: false,
    restarts,
    hook: story.preStopMs !== undefined && graceSeconds > 0 ? "due" : "none",
    isSignalled: false,
    mayBeLate: false,
  };
}
