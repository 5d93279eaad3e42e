import { errorMessage } from "../base/errors.ts";
import { pods } from "../api/resources.ts";
import type { Features } from "../api/versions/mod.ts";
import { must } from "../base/assert.ts";
import { createEventRecorder, type EventRecorder, referenceTo, type RestClient } from "../client/mod.ts";
import { deviceBinder } from "./binding/devices.ts";
import type { BindPlugin } from "./binding/plugin.ts";
import { volumeBinder } from "./binding/volumes.ts";
import { type Evaluator, Profile } from "./core/profile.ts";
import type { Plugin } from "./core/plugin.ts";
import { bindPluginOf, pluginOf } from "./extension/adapter.ts";
import { Extenders } from "./extension/extenders.ts";
import { LoadedPlugin } from "./extension/loaded_plugin.ts";
import { createFastEvaluator } from "./hot/evaluator.ts";
import * as limits from "./limits.ts";
import { type SchedulerMetrics, schedulerMetrics } from "./metrics.ts";
import { type ProfileSettings, profileWithUserPlugins } from "./plugins/settings.ts";
import type { Sources } from "./sources.ts";
import type { SchedulerDeps } from "./types.ts";

export interface FrameworkDeps extends SchedulerDeps {
  readonly identity: string;
  readonly features: Features;
  readonly sources: Sources;
  readonly eventClient: RestClient;
  /** Called when a user plugin is reloaded or disabled. */
  readonly onPluginChange: () => void;
}

/** The time that one pod's filtering and scoring took. */
export interface EvaluationTimes {
  filterMs: number;
  scoreMs: number;
}

/** The run-time state of one profile: its plug-ins, metrics and Event recorder. */
export class Framework {
  readonly profile: Profile;
  readonly evaluator: Evaluator;
  readonly metrics: SchedulerMetrics;
  readonly recorder: EventRecorder;
  readonly loadedPlugins: readonly LoadedPlugin[];
  readonly extenders: Extenders | null;
  readonly binders: readonly BindPlugin[];
  /** Resolves when all user plugins have loaded or failed to load. */
  readonly loaded: Promise<unknown>;
  readonly #stop = new AbortController();
  #times: EvaluationTimes = { filterMs: 0, scoreMs: 0 };

  /** @param listed plugins that replace the default ones */
  constructor(settings: ProfileSettings, listed: readonly Plugin[] | undefined, deps: FrameworkDeps) {
    const { schedulerName: name, userPlugins = [], extenders = [] } = settings;
    const { client, clock, log, sources: { listers, caughtUp }, onPluginChange } = deps;
    const modules = () => must(deps.modules, "who names modules gives a way to load them");
    this.metrics = schedulerMetrics(deps.metrics, name);
    this.recorder = createEventRecorder({ component: name }, {
      ...deps,
      client: deps.eventClient,
      instance: `${name}-${deps.identity}`,
      limitsByMessage: true,
      gatherMs: limits.eventBatchMs,
      queuedEventsMax: limits.maxQueuedEvents,
    });
    this.loadedPlugins = userPlugins.map((each) =>
      new LoadedPlugin(each, {
        modules: modules(),
        clock,
        onFailure: (message, pod) => {
          log.error("A plugin failed", { profile: name, message });
          this.recorder.event(
            referenceTo(pods, pod),
            "Warning",
            "PluginFailed",
            message.slice(0, limits.maxEventMessageLength),
          );
          queueMicrotask(onPluginChange); // deferred, since the queue may be the caller
        },
      })
    );
    this.loaded = Promise.all(
      this.loadedPlugins.map((loadedPlugin) =>
        modules().follow(loadedPlugin.settings.module, this.#stop.signal, async () => {
          const failure = await loadedPlugin.load();
          if (failure !== null) return log.error("A plugin failed", { profile: name, message: failure });
          log.info("Loaded a plugin", { profile: name, plugin: loadedPlugin.settings.name });
          onPluginChange();
        })
      ),
    );
    this.extenders = extenders.length === 0
      ? null
      : new Extenders(extenders, { ...deps, http: must(deps.http, "who names extenders gives a way to reach them") });
    this.profile = listed === undefined
      ? profileWithUserPlugins(this.loadedPlugins.map(pluginOf), settings, deps.features)
      : new Profile(listed, name);
    this.profile.timer = {
      now: () => clock.monotonic(),
      record: (point, status, startedAt) => {
        const now = clock.monotonic();
        if (point === "PreFilter" || point === "Filter") this.#times.filterMs += now - startedAt;
        if (point === "PreScore" || point === "Score") this.#times.scoreMs += now - startedAt;
        // A plug-in that blocks uses no CPU time, so only its duration shows it. Binding waits for other processes.
        if (point !== "PreBind" && point !== "Bind") deps.reportPause?.("running", now - startedAt);
        this.metrics.point(point, status, (now - startedAt) / 1000);
        return now;
      },
    };
    this.evaluator = createFastEvaluator(this.profile);
    const builtInBinders = [
      volumeBinder(client, listers.storage),
      deviceBinder({ client, clock, devices: listers.devices, caughtUp }),
    ];
    this.binders = [
      ...builtInBinders.filter((binder) => this.profile.filters.some((filter) => filter.name === binder.name)),
      ...this.extenders === null ? [] : [this.extenders.binder],
      ...this.loadedPlugins.map((loadedPlugin) =>
        bindPluginOf(
          loadedPlugin,
          (error) => log.warn("PostBind failed", { plugin: loadedPlugin.settings.name, error: errorMessage(error) }),
        )
      ),
    ];
  }

  /** Returns the evaluator's times since the last call. */
  takeTimes(): EvaluationTimes {
    const times = this.#times;
    this.#times = { filterMs: 0, scoreMs: 0 };
    return times;
  }

  stop(): void {
    this.#stop.abort();
    this.recorder.stop();
    this.extenders?.close();
  }
}
