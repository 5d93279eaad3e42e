import type { Pod } from "../../api/gen/types.ts";
import { errorMessage } from "../../base/errors.ts";
import type { Clock, UserModules } from "../../platform/mod.ts";
import * as limits from "../limits.ts";
import type { UserPluginSettings } from "../plugins/settings.ts";
import { PodContext } from "./context.ts";
import {
  type SchedulerPlugin,
  type SchedulingContext,
  type UserExtensionPoint,
  userExtensionPoints,
} from "./user_plugin.ts";

export interface LoadedPluginDeps {
  readonly modules: UserModules;
  readonly clock: Clock;
  /** Called when the plugin is disabled after failing on this pod. */
  readonly onFailure: (message: string, pod: Readonly<Pod>, failure: PluginFailure) => void;
}

export interface PluginFailure {
  readonly plugin: string;
  /** The extension point, and the message of the error. */
  readonly reason: string;
}

export interface LoadedPluginState {
  readonly name: string;
  /** Why the plugin is disabled or its latest version failed to load; null if it is healthy. */
  readonly failure: string | null;
  /** The mean time of a call of filter or score since the plugin was loaded; null before the first call. */
  readonly microsecondsPerNode: number | null;
}

/** A loaded user plugin. If it throws or does not return, it is disabled until it is reloaded. */
export class LoadedPlugin {
  readonly settings: UserPluginSettings;
  readonly #deps: LoadedPluginDeps;
  #plugin: SchedulerPlugin = {};
  #failure: string | null = null;
  #cost = { ms: 0, nodes: 0 };

  constructor(settings: UserPluginSettings, deps: LoadedPluginDeps) {
    this.settings = settings;
    this.#deps = deps;
  }

  get state(): LoadedPluginState {
    const { ms, nodes } = this.#cost;
    return {
      name: this.settings.name,
      failure: this.#failure,
      microsecondsPerNode: nodes === 0 ? null : 1000 * ms / nodes,
    };
  }

  /** Loads the plugin's module. On failure, keeps the previous version and returns the error message. */
  async load(): Promise<string | null> {
    const { name, module, args } = this.settings;
    const { modules } = this.#deps;
    try {
      const exported = await modules.load(module);
      const instance: unknown = typeof exported === "function"
        ? modules.within(limits.pluginCallMs, () => exported(args))
        : exported;
      if (!isPlugin(instance)) throw new Error(`its default export has none of ${userExtensionPoints.join(", ")}`);
      this.#plugin = instance;
      this.#cost = { ms: 0, nodes: 0 };
      return this.#failure = null;
    } catch (error) {
      return this.#failure = `plugin "${name}" cannot be loaded from ${module}: ${errorMessage(error)}`;
    }
  }

  has(point: UserExtensionPoint): boolean {
    return this.#plugin[point] !== undefined;
  }

  /** Runs `call`, which covers `nodes` nodes. Returns undefined if the plugin lacks the extension point or fails. */
  ask<T>(
    point: UserExtensionPoint,
    pod: Readonly<Pod>,
    call: (plugin: SchedulerPlugin, context: SchedulingContext) => T,
    { nodes = 0, limitMs = limits.pluginCallMs }: { readonly nodes?: number; readonly limitMs?: number } = {},
  ): T | undefined {
    const plugin = this.#plugin;
    if (plugin[point] === undefined) return undefined;
    const { modules, clock, onFailure } = this.#deps;
    try {
      return modules.within(limitMs, () => {
        const since = clock.monotonic();
        const result = call(plugin, new PodContext(pod, clock.now()));
        if (nodes > 0) this.#cost = { ms: this.#cost.ms + clock.monotonic() - since, nodes: this.#cost.nodes + nodes };
        return result;
      });
    } catch (error) {
      this.#plugin = {};
      const failure = { plugin: this.settings.name, reason: `${point}: ${errorMessage(error)}` };
      this.#failure = `plugin "${failure.plugin}" is off until its file is saved again: ${failure.reason}`;
      onFailure(this.#failure, pod, failure);
      return undefined;
    }
  }
}

function isPlugin(value: unknown): value is SchedulerPlugin {
  return typeof value === "object" && value !== null &&
    userExtensionPoints.some((point) => typeof Reflect.get(value, point) === "function");
}
