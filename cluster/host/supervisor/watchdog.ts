/**
 * Distinguishes a hung or spinning component from one that is waiting for CPU. A component that sleeps in its event
 * loop is healthy, and any other is asked for a heartbeat. Elapsed time proves nothing on a busy or suspended machine, so the watchdog measures the main thread's
 * CPU time and blocked time since the last heartbeat.
 */

/** The interval between the supervisor's checks, and between the heartbeats of a component that is not pinged. */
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

/** The means to check a component that sends heartbeats only on request. */
export interface Pinger {
  /** Returns whether the main thread sleeps in its event loop, without waking it. */
  readonly isIdle: () => boolean;
  readonly ping: () => void;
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
  #pinger: Pinger | null = null;
  #isPinged = false;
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
    this.#pinger = null;
  }

  /** Sends the first ping, which ends the component's periodic heartbeats. */
  usePings(pinger: Pinger): void {
    this.#pinger = pinger;
    pinger.ping();
  }

  heartbeat(): void {
    this.#reset();
    this.#hasHeartbeat = this.#isWatched = true;
    this.#isPinged = false;
  }

  /** Call this every {@linkcode heartbeatMs}. @param sample reads a silent process, or null if it exited */
  check(sample: () => ThreadSample | null): Health {
    if (this.#pinger?.isIdle()) {
      this.heartbeat();
      this.#missedHeartbeats = 1; // The next check is a whole period away, so it may take a sample.
      return this.#health;
    }
    // Pings must not pile up for a process that is stopped.
    if (!this.#isPinged) {
      this.#isPinged = true;
      this.#pinger?.ping();
    }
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
    const spun = spunMs / busyLoopLimitMs / factor;
    const blocked = this.#blockedMs / hangLimitMs / factor;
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
