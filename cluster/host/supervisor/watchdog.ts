/**
 * Distinguishes a hung or spinning component from one that is waiting for CPU. Components send heartbeats from their
 * event loop. Elapsed time proves nothing on a busy or suspended machine, so the watchdog measures the main thread's
 * CPU time and blocked time since the last heartbeat.
 */

/** The interval between a component's heartbeats, and between the supervisor's checks. */
export const heartbeatMs = 2_000;
/** A component is restarted after using this much CPU time without a heartbeat. */
export const busyLoopLimitMs = 15_000;
/** A component is restarted after being blocked or stopped for this long. */
export const hangLimitMs = 20_000;
/** The fraction of a limit at which a component is reported as unresponsive. */
const warningFraction = 0.2;
/** Scales the limits before the first heartbeat, because compiling the code is slow under emulation. */
const startFactor = 8;
/** Each restart doubles the limits up to this factor, so that legitimately long work eventually completes. */
const maxFactor = 8;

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

export class Watchdog {
  #health = responsive;
  #factor = 1;
  #hasHeartbeat = false;
  /** False for a process of a release that sends no heartbeats. */
  #isWatched = false;
  #missedHeartbeats = 0;
  #firstCpuMs: number | null = null;
  #blockedMs = 0;
  #diskMs = 0;

  get health(): Health {
    return this.#health;
  }

  /** @param isInherited if true, watching starts at the first heartbeat, because older releases send none */
  processStarted(isInherited: boolean): void {
    this.#reset();
    this.#hasHeartbeat = false;
    this.#isWatched = !isInherited;
  }

  heartbeat(): void {
    this.#reset();
    this.#hasHeartbeat = this.#isWatched = true;
  }

  /** Call this every {@linkcode heartbeatMs}. @param sample reads a silent process, or null if it exited */
  check(sample: () => ThreadSample | null): Health {
    const thread = this.#isWatched && this.#missedHeartbeats++ > 0 ? sample() : null;
    if (thread === null) return this.#health;
    if (thread.isPaused || thread.state === "t") {
      this.#reset();
      return this.#health = { kind: "paused" };
    }
    this.#firstCpuMs ??= thread.cpuMs;
    if (thread.state === "S" || thread.state === "T") this.#blockedMs += heartbeatMs;
    if (thread.state === "D") this.#diskMs += heartbeatMs;
    this.#health = this.#assessHealth(thread.cpuMs - this.#firstCpuMs, thread.state);
    if (this.#health.kind === "stuck") this.#factor = Math.min(2 * this.#factor, maxFactor);
    return this.#health;
  }

  #assessHealth(spunMs: number, state: string): Health {
    const factor = this.#hasHeartbeat ? this.#factor : startFactor;
    const [spun, blocked] = [spunMs / busyLoopLimitMs / factor, this.#blockedMs / hangLimitMs / factor];
    if (Math.max(spun, blocked) >= warningFraction) {
      const reason = spun > blocked
        ? `spinning: ${seconds(spunMs)} s of CPU without a heartbeat`
        : `${state === "T" ? "stopped by a signal" : "blocked"} for ${seconds(this.#blockedMs)} s`;
      return { kind: Math.max(spun, blocked) >= 1 ? "stuck" : "unresponsive", reason };
    }
    // Disk waits never cause a restart: the process cannot be killed in that state, and a new one would block too.
    if (this.#diskMs < hangLimitMs * warningFraction) return responsive;
    return { kind: "unresponsive", reason: `waiting for a disk for ${seconds(this.#diskMs)} s` };
  }

  #reset(): void {
    this.#health = responsive;
    this.#missedHeartbeats = this.#blockedMs = this.#diskMs = 0;
    this.#firstCpuMs = null;
  }
}

function seconds(ms: number): number {
  return Math.round(ms / 1000);
}
