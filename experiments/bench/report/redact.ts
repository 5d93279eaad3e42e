/** Removes from a benchmark's schedulers what may be a password, because the reports list them. */
import type { ExtenderSettings, ProfileSettings, UserPluginSettings } from "../../../scheduler/plugins/settings.ts";
import { Placeholders } from "../../input/placeholders.ts";
import type { Contender } from "../contenders.ts";

/** Returns copies without the arguments of commands and plug-ins, and without the addresses and keys of extenders. */
export function publishedContenders(contenders: readonly Contender[]): Contender[] {
  const placeholders = new Placeholders();

  function publishedPlugin(plugin: UserPluginSettings): UserPluginSettings {
    const args = Object.entries(plugin.args).map(([name, value]) => [name, placeholders.ofWord(value)]);
    return { ...plugin, args: Object.fromEntries(args) };
  }

  function publishedExtender({ tlsConfig: _, ...extender }: ExtenderSettings): ExtenderSettings {
    return { ...extender, urlPrefix: `https://${placeholders.of(extender.urlPrefix)}.invalid/` };
  }

  function publishedProfile(profile: ProfileSettings): ProfileSettings {
    return {
      ...profile,
      ...profile.userPlugins && { userPlugins: profile.userPlugins.map(publishedPlugin) },
      ...profile.extenders && { extenders: profile.extenders.map(publishedExtender) },
    };
  }

  return contenders.map(({ definition: _definition, ...each }) => ({
    ...each,
    ...each.command !== undefined && { command: placeholders.ofScript(each.command) },
    ...each.profiles && { profiles: each.profiles.map(publishedProfile) },
  }));
}
