/** The model of the times and the conclusion of one probe of one container (pkg/kubelet/prober: worker.go, prober.go). */
import type { Outcome, ProbeKind, ProbeStory } from "./story.ts";

/** A probe that cannot be run is tried this often in a row (`maxProbeRetries`). */
const maxTries = 3;

export class ProbeModel {
  /** The conclusion about the current instance, once a threshold has been reached. */
  passes: boolean | null = null;
  readonly story: ProbeStory;
  readonly #kind: ProbeKind;
  readonly #slackMs: number;
  /**
   * The time of one tick of the worker's ticker. That of a liveness or startup probe begins before the sandbox and the
   * image pulls, which take other times in Kubernetes than here. So an instance's first probe tells its phase.
   */
  #tickerMs: number | null = null;
  #containerStartMs = 0;
  #opensMs = Infinity;
  #triggeredMs: number | null = null;
  #beganMs = -Infinity;
  #endedMs = -Infinity;
  #isUnderWay = false;
  #timeoutMs = 0;
  #errors = 0;
  /** The run of equal results also outlasts an instance. */
  #lastPassed: boolean | null = null;
  #run = 0;

  constructor(kind: ProbeKind, story: ProbeStory, slackMs: number) {
    this.#kind = kind;
    this.story = story;
    this.#slackMs = slackMs;
  }

  /** Lets probes run. The sync that finds a container started triggers its readiness probe, which resets that ticker. */
  open(containerStartMs: number, atMs: number): void {
    if (this.story.hasUnknownPort) return;
    this.#opensMs = Math.max(atMs, containerStartMs + this.story.initialDelaySeconds * 1000);
    this.#containerStartMs = containerStartMs;
    this.#tickerMs = this.#kind === "readiness" ? atMs : null;
    if (this.#kind === "readiness" && this.#opensMs === atMs) this.#triggeredMs = atMs;
  }

  /** Ends the probing of an instance. A probe under way has no result. */
  close(): void {
    this.#opensMs = Infinity;
    this.#triggeredMs = null;
    this.#beganMs = this.#endedMs = -Infinity;
    this.#isUnderWay = false;
    this.#errors = 0;
  }

  /** Returns the time by which the probe under way ends, or else the next begins. */
  dueMs(): number {
    if (this.#opensMs === Infinity) return Infinity;
    if (this.#isUnderWay) return this.#timeoutMs;
    if (this.#errors > 0) return this.#endedMs;
    if (this.#tickerMs === null) return this.#opensMs + this.story.periodSeconds * 1000;
    // A ticker keeps one tick that passes during a probe.
    const tickMs = this.#tickAfter(Math.max(this.#beganMs, this.#opensMs) + this.#slackMs);
    return this.#triggeredMs ?? Math.max(tickMs, this.#endedMs);
  }

  /** Notes that a probe begins, and returns whether Kubernetes could begin one at this time. */
  begin(atMs: number): boolean {
    const slackMs = this.#slackMs;
    if (this.#isUnderWay || atMs < this.#opensMs - slackMs) return false;
    // Nothing but chance lets a tick coincide with the start of a container.
    if (this.#tickerMs === null && atMs < this.#containerStartMs + slackMs) return false;
    this.#tickerMs ??= atMs;
    const isRetry = this.#errors > 0;
    const tickMs = this.#tickAfter(Math.max(this.#beganMs, atMs - slackMs));
    const missedTick = this.#tickAfter(this.#beganMs) <= atMs && atMs <= this.#endedMs + slackMs;
    const isAllowed = isRetry || this.#triggeredMs !== null || tickMs <= atMs + slackMs || missedTick;
    if (!isRetry) this.#beganMs = atMs;
    this.#triggeredMs = null;
    this.#isUnderWay = true;
    this.#timeoutMs = atMs + this.story.timeoutSeconds * 1000;
    return isAllowed;
  }

  end(outcome: Outcome, atMs: number): void {
    if (!this.#isUnderWay) return;
    this.#isUnderWay = false;
    this.#endedMs = atMs;
    this.#errors = outcome === "error" ? (this.#errors + 1) % maxTries : 0;
    if (outcome === "error") return;
    const passed = outcome === "success";
    this.#run = passed === this.#lastPassed ? this.#run + 1 : 1;
    this.#lastPassed = passed;
    if (this.#run < (passed ? this.story.successThreshold : this.story.failureThreshold)) return;
    this.passes = passed;
    if (this.#kind === "readiness" || (this.#kind === "liveness" && passed)) return;
    this.#run = 0;
    this.close();
  }

  #tickAfter(ms: number): number {
    const periodMs = this.story.periodSeconds * 1000;
    const tickerMs = this.#tickerMs ?? 0;
    return tickerMs + (Math.floor((ms - tickerMs) / periodMs) + 1) * periodMs;
  }
}
