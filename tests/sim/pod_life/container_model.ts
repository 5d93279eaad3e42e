/** The model of one container of a pod: its latest instance, its probes and its back-off. */
import { ProbeModel } from "./probe_model.ts";
import { type ContainerStory, type ProbeKind, probeKinds, type RestartPolicy } from "./story.ts";

/** The figures of `crashLoopBackOff` in pkg/kubelet/kubelet.go. */
const backOff = { firstMs: 10_000, maxMs: 300_000, expiryMs: 600_000 };

/** One call of `killContainer` (kuberuntime_container.go). */
export interface Kill {
  readonly sinceMs: number;
  /** The end of the grace period. */
  endsMs: number;
  /** Whether the whole pod is killed, in which case a sidecar waits for its turn. */
  readonly isOfPod: boolean;
  /** Whether the sync that kills the container also starts it again. */
  readonly restarts: boolean;
  hook: "none" | "due" | "running" | "ended";
  isSignalled: boolean;
  /** Whether it overlaps a kill of another sync. Kubernetes would finish that first, so this one may be late. */
  mayBeLate: boolean;
}

export class ContainerModel {
  readonly story: ContainerStory;
  readonly probes = new Map<ProbeKind, ProbeModel>();
  readonly policy: RestartPolicy;
  starts = 0;
  /** The number of the sandbox of the latest instance. */
  sandbox = 0;
  isRunning = false;
  /** Whether the status that was generated before `killPod` shows this instance as running, and still stands. */
  isShownRunning = false;
  /** When the kubelet last got a reason to stop all of this container's probes. */
  probesClosedMs = -Infinity;
  exitCode: number | null = null;
  kill: Kill | null = null;
  hasOldImage = false;
  /** Whether the kubelet has stopped the latest instance in order to start another. */
  owesRestart = false;
  /** Whether a new sandbox has purged this init container, after which its back-off depends on a race. */
  wasPurged = false;
  /** The next instance starts between these times, if it starts. */
  restartWindow = { fromMs: 0, byMs: 0 };
  readonly #slackMs: number;
  #startedMs = 0;
  #finishedMs: number | null = null;
  /** The end of the instance from which `doBackOff` counts. */
  #countedFromMs: number | null = null;
  #backOff: { delayMs: number; updatedMs: number } | null = null;

  constructor(story: ContainerStory, podPolicy: RestartPolicy, slackMs: number) {
    this.story = story;
    this.policy = story.role === "sidecar" ? "Always" : story.restartPolicy ?? podPolicy;
    this.#slackMs = slackMs;
    for (const kind of probeKinds) {
      const probe = story.probes[kind];
      if (probe !== undefined) this.probes.set(kind, new ProbeModel(kind, probe, slackMs));
    }
  }

  get isStarted(): boolean {
    return this.isRunning && this.#passes("startup");
  }

  get isReady(): boolean {
    return (this.isRunning || this.isShownRunning) && this.#passes("startup") && this.#passes("readiness");
  }

  /** Whether an instance that has ended is followed by another (`ContainerShouldRestart` in pkg/api/v1/pod/util.go). */
  get restarts(): boolean {
    if (this.owesRestart || this.exitCode === this.story.restartsOn) return true;
    return this.policy === "Always" || (this.policy === "OnFailure" && this.exitCode !== 0);
  }

  get failedProbe(): ProbeModel | undefined {
    return [this.probes.get("liveness"), this.probes.get("startup")].find((probe) => probe?.passes === false);
  }

  start(sandbox: number, atMs: number): void {
    if (this.#countedFromMs !== null) {
      const delayMs = this.#delayAfter(this.#countedFromMs);
      this.#backOff = { delayMs: Math.min(2 * delayMs || backOff.firstMs, backOff.maxMs), updatedMs: atMs };
    }
    this.starts++;
    this.sandbox = sandbox;
    this.isRunning = true;
    this.hasOldImage = this.owesRestart = false;
    this.exitCode = null;
    this.#startedMs = atMs;
    for (const probe of this.probes.values()) probe.passes = null;
    this.probes.get("startup")?.open(atMs, atMs);
    if (this.isStarted) this.openProbes(atMs);
  }

  /** Liveness and readiness probes wait until the container has started. */
  openProbes(atMs: number): void {
    for (const kind of ["liveness", "readiness"] as const) this.probes.get(kind)?.open(this.#startedMs, atMs);
  }

  /**
   * @param isSameSync whether the sync that killed the instance starts the next. Its status was read before the kill, so
   * `doBackOff` counts from the instance before this one. Only if that refuses does a later sync count from this one.
   */
  exit(code: number, isSameSync: boolean, atMs: number): void {
    const earlierMs = this.#finishedMs;
    const lateMs = atMs + this.#delayAfter(atMs);
    const leftMs = earlierMs === null ? -Infinity : earlierMs + this.#delayAfter(earlierMs) - atMs;
    const isAtOnce = isSameSync && leftMs <= this.#slackMs;
    const isTie = Math.abs(leftMs) <= this.#slackMs && this.#delayAfter(earlierMs ?? 0) > 0;
    this.restartWindow = { fromMs: isAtOnce ? atMs : lateMs, byMs: isAtOnce && !isTie ? atMs : lateMs };
    this.#countedFromMs = isAtOnce ? earlierMs : atMs;
    if (this.wasPurged) this.restartWindow = { fromMs: atMs, byMs: atMs + backOff.maxMs };
    this.#finishedMs = atMs;
    this.owesRestart = this.kill?.restarts === true;
    this.isRunning = false;
    this.exitCode = code;
    this.kill = null;
    if (!this.isShownRunning) this.reportExit(atMs);
  }

  /** A probe worker learns of an exit only from the status (`doProbe`). */
  reportExit(atMs: number): void {
    this.isShownRunning = false;
    this.probesClosedMs = atMs;
    for (const probe of this.probes.values()) probe.close();
  }

  /** The image is part of the back-off's key (`GetBackoffKey`). */
  changeImage(atMs: number): void {
    this.hasOldImage = this.isRunning;
    this.#backOff = null;
    this.restartWindow = { fromMs: atMs, byMs: atMs };
  }

  purge(atMs: number): void {
    this.wasPurged = true;
    this.restartWindow = { fromMs: atMs, byMs: atMs + backOff.maxMs };
  }

  #delayAfter(finishedMs: number): number {
    const entry = this.#backOff;
    return entry === null || finishedMs - entry.updatedMs > backOff.expiryMs ? 0 : entry.delayMs;
  }

  #passes(kind: ProbeKind): boolean {
    return !this.probes.has(kind) || this.probes.get(kind)?.passes === true;
  }
}
