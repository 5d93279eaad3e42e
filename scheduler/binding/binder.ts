import { backoffMs } from "../../base/backoff.ts";
import { errorMessage } from "../../base/errors.ts";
import { pods } from "../../api/resources.ts";
import type { Pod } from "../../api/gen/types.ts";
import type { Features } from "../../api/versions/mod.ts";
import { ApiError, isNotFound, type RestClient, wasNotSent } from "../../client/mod.ts";
import type { Log, Timers } from "../../platform/mod.ts";
import { adjustCount } from "../core/topology_counts.ts";
import type { PointStatus, PointTimer } from "../core/extension_points.ts";
import type { PodInfo } from "../core/node_info.ts";
import * as limits from "../limits.ts";
import type { Binding, BindPlugin } from "./plugin.ts";

export interface BinderDeps {
  readonly features: Features;
  readonly client: RestClient;
  readonly timers: Timers;
  readonly log: Log;
  readonly stop: AbortSignal;
  /** Returns the pod's pending status write, if any, which must complete before the bind. */
  readonly settle: (uid: string) => Promise<unknown> | undefined;
  readonly onSlotFree: () => void;
}

export interface BindRequest {
  readonly pod: PodInfo;
  readonly node: string;
  readonly plugins: readonly BindPlugin[];
  readonly timer: PointTimer;
  /** Receives the time for which the pod waited for a permit, if it did. */
  readonly onPermitWait: (status: PointStatus, waitedMs: number) => void;
  /** Returns whether the scheduling decision is still valid. Checked after each wait. */
  readonly stands: () => boolean;
}

/** The backoff for re-reading a pod whose bind got no response. */
const lookupBackoff = { initialMs: 50, maxMs: 2_000 };

/** Runs binds concurrently with the scheduling loop. The caller keeps `size` within `limits.maxConcurrentBinds`. */
export class Binder {
  readonly #deps: BinderDeps;
  readonly #running = new Set<Promise<void>>();
  readonly #waits = new Map<BindRequest, number>();
  readonly #nominations = new WeakMap<BindRequest, Promise<unknown>>();

  constructor(deps: BinderDeps) {
    this.#deps = deps;
  }

  /** The number of running binds, excluding those that are waiting in `until`. */
  get size(): number {
    return this.#running.size - this.#waits.size;
  }

  /** Starts a bind. @param done called once: with null on success, or an error whose `cause` is the plugin's */
  start(order: BindRequest, done: (error: Error | null) => void): void {
    const run = this.#bind(order).then((error) => {
      this.#running.delete(run);
      done(error);
      this.#deps.onSlotFree();
    });
    this.#running.add(run);
  }

  async idle(): Promise<void> {
    while (this.#running.size > 0) await Promise.all(this.#running);
  }

  async #bind(order: BindRequest): Promise<Error | null> {
    const { pod, node, plugins, timer } = order;
    const binding: Binding = { pod, node, until: (isDone, timeoutMs) => this.#until(order, isDone, timeoutMs) };
    await this.#deps.settle(pod.uid);
    // If a step before the bind fails, no bind was sent, so the pod's resources can be released.
    let at = timer.now();
    let waitedMs: number | null = null;
    let error: Error | null = null;
    for (const plugin of plugins) {
      const work = plugin.permit?.(binding);
      if (work === undefined) continue;
      const waitingSince = timer.now();
      error = await outcomeOf(work, order, "Permit", plugin);
      waitedMs = (waitedMs ?? 0) + timer.now() - waitingSince;
      if (error !== null) break;
    }
    // As upstream, the wait for a permit has a metric of its own, and is no part of the extension point's.
    const permitStatus = error === null ? "Success" : order.stands() ? "Unschedulable" : "Error";
    if (waitedMs !== null) order.onPermitWait(permitStatus, waitedMs);
    at = timer.record("Permit", permitStatus, at + (waitedMs ?? 0));
    if (error !== null) return error;
    for (const plugin of plugins) {
      const work = plugin.preBind?.(binding);
      if (work !== undefined && (error = await outcomeOf(work, order, "PreBind", plugin)) !== null) break;
    }
    at = timer.record("PreBind", error === null ? "Success" : "Error", at);
    if (error !== null) return error;
    error = await this.#write(binding, plugins);
    at = timer.record("Bind", error === null ? "Success" : "Error", at);
    if (error !== null) return error;
    plugins.forEach((plugin) => plugin.postBind?.(binding));
    timer.record("PostBind", "Success", at);
    return null;
  }

  async #write(binding: Binding, plugins: readonly BindPlugin[]): Promise<Error | null> {
    const { pod, node } = binding;
    let name = "";
    try {
      for (const plugin of plugins) {
        name = plugin.name;
        const work = plugin.bind?.(binding);
        if (work !== undefined && await work) return null;
      }
      name = "DefaultBinder";
      await this.#deps.client.bind(pod.namespace, pod.name, pod.uid, node);
      return null;
    } catch (cause) {
      const error = failure("Bind", name, cause);
      return isDefiniteFailure(cause) ? error : await this.#confirmBind(pod, node, error);
    }
  }

  async #until(order: BindRequest, isDone: () => boolean, timeoutMs: number): Promise<void> {
    adjustCount(this.#waits, order, 1);
    this.#deps.onSlotFree();
    try {
      for (let waitedMs = 0; !isDone();) {
        requireStillValid(order);
        if (waitedMs >= timeoutMs) throw new Error("context deadline exceeded");
        const isSlow = waitedMs >= limits.nominateAfterMs;
        if (isSlow && this.#deps.features.has("NominatedNodeNameForExpectation")) await this.#nominate(order);
        const delayMs = Math.min(1 + Math.floor(waitedMs / 4), limits.maxBindPollMs);
        await this.#deps.timers.sleep(delayMs, this.#deps.stop);
        waitedMs += delayMs;
      }
    } finally {
      adjustCount(this.#waits, order, -1);
    }
  }

  /** Sets `nominatedNodeName` on a waiting pod, for autoscalers and the next leader (KEP-5278). The bind clears it. */
  #nominate(order: BindRequest): Promise<unknown> {
    const { pod: { name, namespace, uid }, node } = order;
    const body = { metadata: { uid }, status: { nominatedNodeName: node } };
    const written = this.#nominations.getOrInsertComputed(
      order,
      () =>
        this.#deps.client.patch(pods, { name, namespace, subresource: "status" }, "merge", body)
          .catch((error) =>
            this.#deps.log.debug("Cannot nominate a node", { pod: order.pod.key, error: String(error) })
          ),
    );
    return written;
  }

  /**
   * Reads the pod to find out whether a bind without a response succeeded. Meanwhile the pod stays assumed, since it
   * may hold the resources, and keeps its bind slot, since the apiserver is not responding anyway.
   */
  async #confirmBind(info: PodInfo, nodeName: string, failure: Error): Promise<Error | null> {
    for (let retries = 0; !this.#deps.stop.aborted; retries++) {
      try {
        const pod = await this.#deps.client.get<Pod>(pods, info.name, info.namespace);
        return pod.metadata?.uid === info.uid && pod.spec?.nodeName === nodeName ? null : failure;
      } catch (error) {
        if (isNotFound(error)) return failure;
        this.#deps.log.debug("Cannot determine whether a pod was bound", { pod: info.key, error: String(error) });
      }
      await this.#deps.timers.sleep(backoffMs(lookupBackoff, retries), this.#deps.stop).catch(() => {});
    }
    return failure;
  }
}

/** Returns whether the bind certainly failed. After a 500 or 504, the write may have succeeded. */
function isDefiniteFailure(error: unknown): boolean {
  return wasNotSent(error) || error instanceof ApiError && error.code !== 504 && error.code !== 500;
}

/** Waits for a plug-in's step before the bind. @returns its failure, or that of a decision that no longer stands */
async function outcomeOf(
  work: Promise<unknown>,
  order: BindRequest,
  point: string,
  { name }: BindPlugin,
): Promise<Error | null> {
  try {
    await work;
    requireStillValid(order);
    return null;
  } catch (cause) {
    return failure(point, name, cause);
  }
}

function requireStillValid({ stands }: BindRequest): void {
  if (!stands()) throw new Error("the pod is gone, or another scheduler leads");
}

function failure(point: string, plugin: string, cause: unknown): Error {
  const text = `running ${point} plugin "${plugin}": ${errorMessage(cause)}`;
  return new Error(point === "Bind" ? `binding rejected: ${text}` : text, { cause });
}
