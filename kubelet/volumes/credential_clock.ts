import type { KubeObject } from "../../api/meta.ts";
import { selfSubjectReviews } from "../../api/resources.ts";
import { parseTime } from "../../api/time.ts";
import type { RestClient } from "../../client/mod.ts";
import { ClockSteps } from "../../platform/clock_steps.ts";
import type { Clock } from "../../platform/mod.ts";
import * as limits from "../limits.ts";

/** Detects steps of the clocks that validate pods' tokens and certificates, after which those must be reissued. */
export class CredentialClock {
  readonly #clock: Clock;
  readonly #steps: ClockSteps;
  readonly #server: RestClient | null;
  #steppedMs = 0;
  #askedAtMs = -Infinity;
  /** The API server's wall clock minus this machine's monotonic one. */
  #serverOffsetMs: number | undefined;
  #hasServerStepped = false;

  /** @param server null if the API server shares this machine's clock */
  constructor(clock: Clock, server: RestClient | null) {
    this.#clock = clock;
    this.#steps = new ClockSteps(clock);
    this.#server = server;
  }

  /** Whether a clock has stepped since the last call. Call it every few seconds. */
  hasStepped(): boolean {
    // Errors are not logged, because the heartbeat already reports an unreachable API server.
    this.#checkServerClock().catch(() => {});
    const steppedMs = this.#steps.totalMs();
    const hasStepped = steppedMs !== this.#steppedMs || this.#hasServerStepped;
    this.#steppedMs = steppedMs;
    this.#hasServerStepped = false;
    return hasStepped;
  }

  /**
   * Reads the server's clock from a SelfSubjectReview's creationTimestamp. Any user may create one, and it is not
   * stored.
   */
  async #checkServerClock(): Promise<void> {
    const askedAtMs = this.#clock.monotonic();
    if (this.#server === null || askedAtMs - this.#askedAtMs < limits.serverClockCheckMs) return;
    this.#askedAtMs = askedAtMs;
    const { metadata } = await this.#server.create<KubeObject>(selfSubjectReviews, { metadata: {} });
    const serverMs = parseTime(metadata?.creationTimestamp ?? "");
    if (serverMs === undefined || this.#clock.monotonic() - askedAtMs > limits.serverClockStepMs / 2) return;
    const offsetMs = serverMs - askedAtMs;
    if (Math.abs(offsetMs - (this.#serverOffsetMs ??= offsetMs)) < limits.serverClockStepMs) return;
    this.#serverOffsetMs = offsetMs;
    this.#hasServerStepped = true;
  }
}
