import type { Features } from "../../api/versions/mod.ts";
import type { Plugin } from "../core/plugin.ts";
import type { Evaluator } from "../core/profile.ts";
import { pluginOf } from "../extension/adapter.ts";
import { LoadedPlugin, type LoadedPluginDeps } from "../extension/loaded_plugin.ts";
import { createFastEvaluator } from "../hot/evaluator.ts";
import { type ProfileSettings, profileWithUserPlugins } from "../plugins/settings.ts";

/** Builds a profile outside a scheduler. @param more run before the user's plug-ins @throws RangeError if one of those does not load */
export async function evaluatorOf(
  settings: ProfileSettings,
  features: Features,
  deps: LoadedPluginDeps,
  more: readonly Plugin[] = [],
): Promise<Evaluator> {
  const loadedPlugins = settings.userPlugins?.map((each) => new LoadedPlugin(each, deps)) ?? [];
  for (const failure of await Promise.all(loadedPlugins.map((loadedPlugin) => loadedPlugin.load()))) {
    if (failure !== null) throw new RangeError(failure);
  }
  return createFastEvaluator(profileWithUserPlugins([...more, ...loadedPlugins.map(pluginOf)], settings, features));
}
