import type { Features } from "../../api/versions/mod.ts";
import type { Plugin } from "../core/plugin.ts";
import type { Evaluator } from "../core/profile.ts";
import { pluginOf } from "../extension/adapter.ts";
import { LoadedPlugin, type LoadedPluginDeps } from "../extension/loaded_plugin.ts";
import { createFastEvaluator } from "../hot/evaluator.ts";
import { type ProfileSettings, profileWithUserPlugins } from "../plugins/settings.ts";

/** @throws RangeError if a plug-in does not load */
export async function loadPlugins(
  { userPlugins = [] }: Pick<ProfileSettings, "userPlugins">,
  deps: LoadedPluginDeps,
): Promise<LoadedPlugin[]> {
  const loadedPlugins = userPlugins.map((each) => new LoadedPlugin(each, deps));
  for (const failure of await Promise.all(loadedPlugins.map((loadedPlugin) => loadedPlugin.load()))) {
    if (failure !== null) throw new RangeError(failure);
  }
  return loadedPlugins;
}

/** Builds a profile outside a scheduler. @param more run before the user's plug-ins */
export function evaluatorWith(
  settings: ProfileSettings,
  features: Features,
  loadedPlugins: readonly LoadedPlugin[],
  more: readonly Plugin[] = [],
): Evaluator {
  return createFastEvaluator(profileWithUserPlugins([...more, ...loadedPlugins.map(pluginOf)], settings, features));
}

/** Loads a profile's plug-ins, and builds it. @throws RangeError if a plug-in does not load */
export async function evaluatorOf(
  settings: ProfileSettings,
  features: Features,
  deps: LoadedPluginDeps,
): Promise<Evaluator> {
  return evaluatorWith(settings, features, await loadPlugins(settings, deps));
}
