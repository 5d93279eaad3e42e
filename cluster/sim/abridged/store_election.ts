import type { Platform, Timer } from "../../../platform/mod.ts";
import { SuspendableTime } from "../../../platform/sim/portable.ts";
import type { Member } from "../../../store/mod.ts";
import { electionPollMs, storeCalmMs } from "../limits.ts";

/**
 * The members of an abridged cluster's store. They hold no objects, but they elect a leader as ever, and the API waits
 * for it. While all that run follow one leader, their time stands still, so that their heartbeats cost nothing.
 */
export class StoreElection {
  /** Resolves when there is a leader again. It is null while there is one. */
  vacancy: Promise<void> | null = null;
  readonly #platform: Pick<Platform, "clock" | "timers">;
  readonly #members: () => readonly Member[];
  readonly #times = new Map<string, SuspendableTime>();
  #endVacancy: () => void = () => {};
  #calmSinceMs = 0;
  #timer: Timer | undefined;

  /** @param members returns the members that are running */
  constructor(platform: Pick<Platform, "clock" | "timers">, members: () => readonly Member[]) {
    this.#platform = platform;
    this.#members = members;
  }

  /** Returns the platform for a member's new process. */
  platformOf(name: string, platform: Platform): Platform {
    const time = new SuspendableTime(platform);
    this.#times.set(name, time);
    this.wake();
    return { ...platform, clock: time.clock, timers: time.timers };
  }

  /** Lets the members' time pass until they agree again. It must be called whenever one has started or ended. */
  wake(): void {
    for (const time of this.#times.values()) time.resume();
    this.#calmSinceMs = this.#platform.clock.monotonic();
    this.#timer?.cancel();
    this.#check();
  }

  #check(): void {
    const statuses = this.#members().map((member) => member.status());
    const leader = statuses.find(({ memberId, leaderId }) => memberId === leaderId);
    if (leader === undefined) this.vacancy ??= new Promise((resolve) => this.#endVacancy = resolve);
    else {
      this.vacancy = null;
      this.#endVacancy();
    }
    const nowMs = this.#platform.clock.monotonic();
    if (leader === undefined || statuses.some(({ leaderId }) => leaderId !== leader.memberId)) {
      this.#calmSinceMs = nowMs;
    }
    if (nowMs - this.#calmSinceMs < storeCalmMs) {
      this.#timer = this.#platform.timers.schedule(electionPollMs, () => this.#check());
    } else for (const time of this.#times.values()) time.suspend();
  }
}
