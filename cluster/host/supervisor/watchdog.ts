/**
 * Tells a component that hangs or spins from one that is merely waiting for a CPU. Components send heartbeats from their
 * event loop. Wall-clock silence proves nothing on a busy or suspended machine, so the watchdog counts what the main thread
 * did while it was silent: CPU time that it used, and checks at which it could not have run.
 */

/** Between two heartbeats of a component, and between two checks of the supervisor. */
export const heartbeatMs = 2_000;
/** CPU time in one turn of the event loop after which a component is restarted. */
export const spinLimitMs = 15_000;
/** Time blocked or stopped after which a component is restarted. */
export const hangLimitMs = 20_000;
/** At this share of a limit the component is shown as unresponsive. */
const warningShare = 0.2;
/** Before the first heartbeat a process is compiling its code, which takes long under emulation. */
const startFactor = 8;
/** Each restart doubles the limits up to this factor, so that work which really takes that long finishes in the end. */
const maxFactor = 8;

/** The main thread of a process at one moment. */
export interface ThreadSample {
  /** Field 3 of /proc/PID/stat: R runnable, S sleeping, D waiting for a disk, T stopped, t under a debugger. */
  readonly state: string;
  readonly cpuMs: number;
  /** Stopped by `chaos pause` or by an experiment. */
  readonly isPaused: boolean;
}

export type Health =
  | { readonly kind: "responsive" | "paused" }
  | { readonly kind: "unresponsive" | "stuck"; readonly reason: string };

const responsive: Health = { kind: "responsive" };

/** Watches the successive processes of one component. */
export class Watchdog {
  #health = responsive;
  #factor = 1;
  #isHeard = false;
  /** False for a process of a release that sends no heartbeats. */
  #isWatched = false;
  #missed = 0;
  #firstCpuMs: number | null = null;
  #blockedMs = 0;
  #diskMs = 0;

  get health(): Health {
    return this.#health;
  }

  /** @param isInherited it may be of an older release, and is watched from its first heartbeat on */
  processStarted(isInherited: boolean): void {
    this.#reset();
    this.#isHeard = false;
    this.#isWatched = !isInherited;
  }

  heartbeat(): void {
    this.#reset();
    this.#isHeard = this.#isWatched = true;
  }

  /** To be called every {@linkcode heartbeatMs}. @param sample called only for a silent process; null: it has ended */
  check(sample: () => ThreadSample | null): Health {
    const thread = this.#isWatched && this.#missed++ > 0 ? sample() : null;
    if (thread === null) return this.#health;
    if (thread.isPaused || thread.state === "t") {
      this.#reset();
      return this.#health = { kind: "paused" };
    }
    this.#firstCpuMs ??= thread.cpuMs;
    if (thread.state === "S" || thread.state === "T") this.#blockedMs += heartbeatMs;
    if (thread.state === "D") this.#diskMs += heartbeatMs;
    this.#health = this.#judge(thread.cpuMs - this.#firstCpuMs, thread.state);
    if (this.#health.kind === "stuck") this.#factor = Math.min(2 * this.#factor, maxFactor);
    return this.#health;
  }

  #judge(spunMs: number, state: string): Health {
    const factor = this.#isHeard ? this.#factor : startFactor;
    const [spun, blocked] = [spunMs / spinLimitMs / factor, this.#blockedMs / hangLimitMs / factor];
    if (Math.max(spun, blocked) >= warningShare) {
      const reason = spun > blocked
        ? `spinning: ${seconds(spunMs)} s of CPU without a heartbeat`
        : `${state === "T" ? "stopped by a signal" : "blocked"} for ${seconds(this.#blockedMs)} s`;
      return { kind: Math.max(spun, blocked) >= 1 ? "stuck" : "unresponsive", reason };
    }
    // A new process would wait for the same disk, and this one cannot be killed while it does.
    if (this.#diskMs < hangLimitMs * warningShare) return responsive;
    return { kind: "unresponsive", reason: `waiting for a disk for ${seconds(this.#diskMs)} s` };
  }

  #reset(): void {
    this.#health = responsive;
    this.#missed = this.#blockedMs = this.#diskMs = 0;
    this.#firstCpuMs = null;
  }
}

function seconds(ms: number): number {
  return Math.round(ms / 1000);
}
