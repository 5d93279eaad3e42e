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
import type { Decision } from "./core/action.ts";
import { ActionError, execute, markOutcomeUnknown } from "./execute.ts";
import type { Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { catchUp } from "./look_up.ts";
import { OwnWrites } from "./own_writes.ts";
import { type Rebase } from "../api/time.ts";

/** Asks for `key` to be reconciled, now or later. */
export type Enqueue = (key: string, afterMs?: number) => void;

/** The context that a controller may use while it reconciles one key. */
export interface ReconcileContext {
  /** Aborts when leadership is lost: nothing more may be written. */
  readonly signal: AbortSignal;
  /** Milliseconds since the epoch, for timestamps. */
  readonly now: number;
  /** The sum of the clock's steps since the process started. `now - steppedMs` never steps, and so measures durations. */
  readonly steppedMs: number;
  /** Must be applied to a stored timestamp from which a deadline is counted. */
  readonly rebase: Rebase;
  /**
   * Executes the decision's actions and schedules its requeue. If it rejects with `ActionError`, the key is retried
   * with back-off.
   */
  execute(decision: Decision): Promise<void>;
}

/** One control loop. Its `sync` builds a view from the informers, asks its core, and carries the decision out. */
export interface Controller {
  readonly name: string;
  /** Upstream's name for the controller's work queue, if it differs from `name`. It labels the queue's metrics. */
  readonly queueName?: string;
  readonly workers?: number;
  /**
   * The keys allocate from a shared pool, so one is reconciled at a time, after the informers show all earlier writes.
   */
  readonly serial?: boolean;
  /** The objects that its keys name: one whose `sync` throws gets an Event. */
  readonly objects?: Pick<Informer<KubeObject>, "get">;
  /** All keys, which are enqueued when this manager becomes the leader. */
  keys(): Iterable<string>;
  /** Called once, before the informers start. */
  subscribe(enqueue: Enqueue): void;
  sync(key: string, context: ReconcileContext): Promise<void>;
}

export interface ControllerDeps extends Pick<Platform, "clock" | "timers" | "log" | "metrics"> {
  readonly client: RestClient;
  readonly steps: ClockSteps;
  readonly informers: Pick<Informers, "all">;
  readonly recorder: EventRecorder;
  /** For Events that name a source of their own. */
  readonly recorderOf?: (source: string) => EventRecorder;
}

export interface ControllerRunner {
  /** Works until `leadership` aborts. Resolves when the last worker has stopped. */
  lead(leadership: AbortSignal): Promise<void>;
}

/**
 * Subscribes at once, before the informers start, but works only while leading: when it begins to lead it goes over all
 * keys, so whatever was enqueued before need not be kept.
 */
export function createRunner(controller: Controller, deps: ControllerDeps): ControllerRunner {
  let queue: WorkQueue<string> | null = null;
  const metrics = createWorkQueueMetrics(controller.queueName ?? controller.name, deps);
  controller.subscribe((key, afterMs) => queue?.addAfter(key, afterMs ?? 0));
  return {
    async lead(leadership) {
      const own = createWorkQueue<string>(deps, { metrics });
      const writes = new OwnWrites();
      const log = deps.log.with({ controller: controller.name });
      queue = own;
      leadership.addEventListener("abort", () => {
        own.shutdown();
        if (queue === own) queue = null;
      }, { once: true });
      if (leadership.aborted) return;
      function enqueueAll(): void {
        try {
          for (const key of controller.keys()) own.add(key);
        } catch (error) {
          // The other controllers go on, and so does this one with the keys that change.
          log.error("cannot list the keys", { error: stackOf(error) });
        }
      }
      enqueueAll();
      // Requeues were computed from the clock's former setting.
      deps.steps.subscribe(enqueueAll, leadership);
      const { serial = false, workers = limits.workersPerController } = controller;
      await runWorkers(own, serial ? 1 : workers, async (key) => {
        if (leadership.aborted) return;
        const writer = serial ? "" : key;
        while (serial && !writes.isSeen(writer, deps.clock.monotonic())) {
          await deps.timers.sleep(limits.watchGatherMs, leadership);
        }
        if (!writes.isSeen(writer, deps.clock.monotonic())) {
          // Usually the event of the write itself wakes the key sooner.
          own.addAfter(key, limits.ownWritePollMs);
          return;
        }
        const executeDeps = { ...deps, watched: deps.informers.all };
        await writes.resync(writer, (informers) => {
          // That of a kind which is no longer defined has stopped.
          const running = informers.filter((each) => executeDeps.watched.some(({ informer }) => informer === each));
          return catchUp(deps.client, running);
        });
        const object = controller.objects?.get(key);
        await controller.sync(key, {
          signal: leadership,
          steppedMs: deps.steps.totalMs(),
          now: deps.clock.now(),
          rebase: (timeMs) => deps.steps.rebase(key, timeMs),
          async execute(decision) {
            const { requeueAfterMs } = decision;
            if (requeueAfterMs !== undefined) own.addAfter(key, wakeDelay(requeueAfterMs));
            try {
              await execute(writer, decision.actions, writes, executeDeps, leadership);
            } catch (error) {
              // A conflict, too, means that the informer lacks something, which the next key must not be decided without.
              if (serial && error instanceof ActionError) markOutcomeUnknown(writer, error.action, writes, executeDeps);
              throw error;
            }
          },
        }).catch((error) => {
          const watched = deps.informers.all.find(({ informer }) => informer === controller.objects);
          if (!isUnexpected(error) || object === undefined || watched === undefined) throw error;
          reportFailure({ log, recorder: deps.recorder }, watched.info, object, error);
          throw new Error("reported as an Event", { cause: error }); // for the back-off
        });
      }, log);
    },
  };
}

/**
 * Whole milliseconds: a smaller remainder would not move a virtual clock. A deadline that has passed (or is NaN) was
 * known to the decision that names it, so reconciling again at once would only repeat that decision.
 */
function wakeDelay(requeueAfterMs: number): number {
  return requeueAfterMs > 0 ? Math.min(Math.ceil(requeueAfterMs), limits.requestLookMs) : limits.overdueRecheckMs;
}
