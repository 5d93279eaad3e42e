import type { ContainerStatus, Pod } from "../../../api/gen/types.ts";
import { formatTime } from "../../../api/time.ts";
import { backoffMs } from "../../../base/backoff.ts";
import type { Transport } from "../../../client/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { ContainerLog, containerLogMetadata } from "../core/container_log.ts";
import * as limits from "../limits.ts";
import type { Entry } from "../types.ts";
import type { Position } from "./positions.ts";
import type { Shipper } from "./shipper.ts";

export type FollowerDeps = Pick<Platform, "timers" | "log"> & {
  readonly transport: Transport;
  readonly shipper: Shipper;
  readonly positions: Map<string, Position>;
  readonly stopped: AbortSignal;
};

interface Container {
  readonly pod: Readonly<Pod>;
  readonly status: ContainerStatus;
  readonly isDeleted?: true;
}

/** Follows one container's log through the API, across restarts. */
export class ContainerLogFollower {
  readonly #key: string;
  readonly #deps: FollowerDeps;
  /** The latest container state, or null once the pod is deleted. */
  #container: Container | null = null;
  /** The read position, which is ahead of the stored position. */
  #readPosition: Position;
  /** The container state at the time its log was last read to the end. */
  #finishedState = "";
  /** The number of restarts that the container had when its log was last read to the end. */
  #finishedRun = -1;
  #isWorking = false;
  #loopPromise = Promise.resolve();

  constructor(key: string, deps: FollowerDeps) {
    this.#key = key;
    this.#deps = deps;
    this.#readPosition = deps.positions.get(key) ?? { timeMs: 0, run: 0 };
  }

  update(container: Container): void {
    this.#container = container;
    if (!this.#isWorking) this.#loopPromise = this.#work();
  }

  /** Stops following, and waits for the current response because it holds the container's last lines. */
  async end(): Promise<void> {
    const last = this.#container;
    this.#container = null;
    await this.#loopPromise;
    if (last !== null && this.#finishedRun < (last.status.restartCount ?? 0)) await this.#readDeleted(last);
  }

  /** A short Job's pod may be gone before the first request arrives. Its kubelet then keeps the log for a while. */
  async #readDeleted(container: Container): Promise<void> {
    const { stopped, timers } = this.#deps;
    for (let attempt = 0; attempt < limits.deletedPodAttemptsMax && !stopped.aborted; attempt++) {
      if (await this.#readRuns({ ...container, isDeleted: true }).catch(() => false)) return;
      await timers.sleep(backoffMs(limits.sendBackoff, attempt), stopped).catch(() => {});
    }
  }

  /** @returns false if the node has no log of the container's present run */
  async #readRuns(container: Container): Promise<boolean> {
    const { restartCount: run = 0 } = container.status;
    const before = this.#readPosition.run;
    if (run > before) await this.#readLog(container, "previous");
    this.#readPosition = { ...this.#readPosition, run };
    if (await this.#readLog(container, "follow")) {
      this.#finishedRun = run;
      return true;
    }
    // The pod is gone, so the previous run's log may have been missed too.
    this.#readPosition = { ...this.#readPosition, run: before };
    return false;
  }

  async #work(): Promise<void> {
    const { stopped, timers, log } = this.#deps;
    this.#isWorking = true;
    for (let failures = 0; this.#container !== null && !stopped.aborted;) {
      const container = this.#container;
      const { restartCount: run = 0, state, lastState } = container.status;
      const ended = state?.running ? null : state?.terminated ?? lastState?.terminated;
      const now = JSON.stringify([run, ended]);
      if (ended === undefined || (ended !== null && now === this.#finishedState)) break;
      try {
        await this.#readRuns(container);
        this.#finishedState = now;
        failures = 0;
      } catch (error) {
        // Warn only on repeated failures, because a container exits before its status shows it.
        if (++failures === 3) {
          log.warn("cannot read a log", { pod: container.pod.metadata?.name, error: String(error) });
        }
      }
      await timers.sleep(backoffMs(limits.sendBackoff, failures), stopped).catch(() => {});
    }
    this.#isWorking = false;
  }

  /** @returns whether the node has the log */
  async #readLog({ pod, status, isDeleted }: Container, which: "previous" | "follow"): Promise<boolean> {
    const query = new URLSearchParams({ container: status.name, timestamps: "true", [which]: "true" });
    // The log may have been rotated since the last read. Other Kubernetes clusters ignore this parameter.
    query.set("rotated", "true");
    if (isDeleted) {
      query.set("deletedUid", pod.metadata?.uid ?? "");
      query.set("node", pod.spec?.nodeName ?? "");
    }
    // sinceTime has one-second resolution, so some lines are read twice.
    if (this.#readPosition.timeMs > 0) query.set("sinceTime", formatTime(this.#readPosition.timeMs));
    const path = `/api/v1/namespaces/${pod.metadata?.namespace}/pods/${pod.metadata?.name}/log?${query}`;
    const response = await this.#deps.transport(path, {
      method: "GET",
      headers: {},
      stream: true,
      signal: this.#deps.stopped,
    });
    if (!response.ok) {
      const text = await response.text();
      // The node has already removed the log of this terminated container.
      if ([400, 404].includes(response.status) && (which === "previous" || !status.state?.running)) return false;
      throw new Error(`status ${response.status}: ${text.slice(0, 200)}`);
    }
    const log = new ContainerLog(this.#key, containerLogMetadata(pod, status));
    const decoder = new TextDecoder();
    for await (const bytes of response.body ?? []) await this.#ship(log.push(decoder.decode(bytes, { stream: true })));
    await this.#ship(log.end());
    return true;
  }

  async #ship(entries: readonly Entry[]): Promise<void> {
    const last = entries.at(-1);
    if (last === undefined) return;
    const position = this.#readPosition = { ...this.#readPosition, timeMs: last.timeMs };
    await this.#deps.shipper.ship(entries, () => this.#deps.positions.set(this.#key, position));
  }
}
