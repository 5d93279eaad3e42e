import type { KubeObject } from "../api/meta.ts";
import type { ClockSteps } from "../platform/clock_steps.ts";
import type { Platform } from "../platform/mod.ts";
import {
  createWorkQueue,
  createWorkQueueMetrics,
  type EventRecorder,
  type Informer,
  isUnexpected,
  reportFailure,
  type RestClient,
  runWorkers,
  stackOf,
  type WorkQueue,
} from "../client/mod.ts";
import type { Action, Decision } from "./core/action.ts";
import { ActionError, executeActions, markOutcomeUnknown } from "./execute.ts";
import type { Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { waitForInformers } from "./look_up.ts";
import { PendingWrites } from "./own_writes.ts";
import { runSpareWorkers } from "./spare_workers.ts";
import { type ClockJumpCorrection } from "../api/time.ts";
import type { Features } from "../api/versions/mod.ts";
import { servedResource } from "../api/versions/apis.ts";

export type Enqueue = (key: string, afterMs?: number) => void;

export interface ReconcileContext {
  readonly features: Features;
  /** Aborts when leadership is lost, after which no write is allowed. */
  readonly signal: AbortSignal;
  /** Milliseconds since the epoch, for timestamps. */
  readonly now: number;
  /** The sum of wall clock steps since the process started. Use `now - steppedMs` to measure durations. */
  readonly steppedMs: number;
  /** Corrects a stored timestamp for clock steps. Apply it before computing a deadline from the timestamp. */
  readonly rebase: ClockJumpCorrection;
  /** Executes the actions and schedules the requeue. After an `ActionError`, the key is retried with back-off. */
  execute(decision: Decision): Promise<void>;
  /** Waits for a call of a storage driver. In a controller with `callsDrivers`, other keys go on if that is slow. */
  awaitDriver<T>(call: Promise<T>): Promise<T>;
}

/** A control loop. `sync` builds a view from the informers, calls the pure reconciler and executes its decision. */
export interface Controller {
  readonly name: string;
  /** Upstream's name for the controller's work queue, if it differs from `name`. It labels the queue's metrics. */
  readonly queueName?: string;
  readonly workers?: number;
  /** Syncs one key at a time, after the informers have seen all earlier writes. Allocators of a shared pool need it. */
  readonly serial?: boolean;
  readonly callsDrivers?: boolean;
  /** The objects that the keys refer to. If `sync` throws, an Event is recorded on the object. */
  readonly objects?: Pick<Informer<KubeObject>, "get">;
  /** All keys, which are enqueued when this manager becomes the leader. */
  keys(): Iterable<string>;
  /** Called once, before the informers start. */
  subscribe(enqueue: Enqueue): void;
  sync(key: string, context: ReconcileContext): Promise<void>;
}

export interface ControllerDeps extends Pick<Platform, "clock" | "timers" | "log" | "metrics"> {
  readonly client: RestClient;
  readonly writerOf?: (resource: string) => RestClient;
  readonly features: Features;
  readonly steps: ClockSteps;
  readonly informers: Pick<Informers, "all">;
  readonly recorder: EventRecorder;
  readonly recorderOf?: (source: string) => EventRecorder;
}

export interface ControllerRunner {
  /** Works until `leadership` aborts. Resolves when the last worker has stopped. */
  lead(leadership: AbortSignal): Promise<void>;
}

/** The runner subscribes at once but works only while leading. It drops earlier keys, as a new leader syncs all. */
export function createRunner(controller: Controller, deps: ControllerDeps): ControllerRunner {
  let queue: WorkQueue<string> | null = null;
  const metrics = createWorkQueueMetrics(controller.queueName ?? controller.name, deps);
  controller.subscribe((key, afterMs) => queue?.addAfter(key, afterMs ?? 0));
  return {
    async lead(leadership) {
      const workQueue = createWorkQueue<string>(deps, { metrics });
      const writes = new PendingWrites();
      const log = deps.log.with({ controller: controller.name });
      queue = workQueue;
      leadership.addEventListener("abort", () => {
        workQueue.shutdown();
        if (queue === workQueue) queue = null;
      }, { once: true });
      if (leadership.aborted) return;
      function enqueueAll(): void {
        try {
          for (const key of controller.keys()) workQueue.add(key);
        } catch (error) {
          // Keep running: this controller still syncs the keys that change, and other controllers are unaffected.
          log.error("cannot list the keys", { error: stackOf(error) });
        }
      }
      enqueueAll();
      // After a clock step, sync all keys, because their requeue delays are no longer valid.
      deps.steps.subscribe(enqueueAll, leadership);
      const { serial = false, workers = limits.workersPerController } = controller;
      const run = controller.callsDrivers ? runSpareWorkers : runWorkers<string>;
      await run(workQueue, serial ? 1 : workers, async (key: string, leave?: () => void) => {
        if (leadership.aborted) return;
        const writer = serial ? "" : key;
        while (serial && !writes.isSeen(writer, deps.clock.monotonic())) {
          await deps.timers.sleep(limits.watchBatchMs, leadership);
        }
        if (!writes.isSeen(writer, deps.clock.monotonic())) {
          // This poll is a fallback: the write's own watch event usually requeues the key sooner.
          workQueue.addAfter(key, limits.ownWritePollMs);
          return;
        }
        const executeDeps = { ...deps, watched: deps.informers.all };
        await writes.resync(writer, (informers) => {
          // Skip the informers of deleted CRDs, which have stopped.
          const running = informers.filter((each) => executeDeps.watched.some(({ informer }) => informer === each));
          return waitForInformers(deps.client, running);
        });
        const object = controller.objects?.get(key);
        await controller.sync(key, {
          features: deps.features,
          signal: leadership,
          steppedMs: deps.steps.totalMs(),
          now: deps.clock.now(),
          rebase: (timeMs) => deps.steps.rebase(key, timeMs),
          awaitDriver(call) {
            const timer = leave && deps.timers.schedule(limits.slowDriverCallMs, leave);
            return call.finally(() => timer?.cancel());
          },
          async execute(decision) {
            const { requeueAfterMs } = decision;
            if (requeueAfterMs !== undefined) workQueue.addAfter(key, wakeDelay(requeueAfterMs));
            try {
              const actions = decision.actions.map((action) => atServedVersion(action, deps.features));
              await executeActions(writer, actions, writes, executeDeps, leadership);
            } catch (error) {
              // A conflict also means that the informer is stale, so it must catch up before the next key is synced.
              if (serial && error instanceof ActionError) markOutcomeUnknown(writer, error.action, writes, executeDeps);
              throw error;
            }
          },
        }).catch((error) => {
          const watched = deps.informers.all.find(({ informer }) => informer === controller.objects);
          if (!isUnexpected(error) || object === undefined || watched === undefined) throw error;
          reportFailure({ log, recorder: deps.recorder }, watched.info, object, error);
          throw new Error("reported as an Event", { cause: error }); // Rethrown to trigger the back-off.
        });
      }, log);
    },
  };
}

/** Reconcilers name one version of a resource, and the cluster may serve it at another. */
function atServedVersion(action: Action, features: Features): Action {
  if (action.kind === "announce" || action.info.group === "") return action;
  const info = servedResource(features, action.info) ?? action.info;
  return info === action.info ? action : { ...action, info };
}

/** Rounds up, as a fraction would not advance a virtual clock. A past or NaN deadline waits, to avoid a busy loop. */
function wakeDelay(requeueAfterMs: number): number {
  return requeueAfterMs > 0 ? Math.min(Math.ceil(requeueAfterMs), limits.maxRequeueMs) : limits.overdueRecheckMs;
}
