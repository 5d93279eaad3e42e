import { dirname, resolve } from "node:path";
import { loadUserModules } from "../platform/deno/mod.ts";
import { LoadedPlugin, type ProfileSettings } from "../scheduler/mod.ts";
import { configErrorOf, ConfigReader } from "../cluster/compat/config/mod.ts";
import { readSchedulerFormat } from "../cluster/compat/scheduler/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { readUserFile } from "../cluster/system/mod.ts";
import { printNote } from "./output.ts";

/** Reads a KubeSchedulerConfiguration and warns about ignored fields. @throws CliError listing all problems */
export async function readSchedulerProfiles(file: string): Promise<ProfileSettings[]> {
  const reading = new ConfigReader();
  const profiles = readSchedulerFormat(await readUserFile(file), reading).map((each) =>
    withModulesIn(dirname(file), each)
  );
  for (const plugin of reading.problems.length > 0 ? [] : profiles.flatMap(({ userPlugins = [] }) => userPlugins)) {
    const failure = await new LoadedPlugin(plugin, {
      modules: await loadUserModules(),
      clock: cliPlatform().clock,
      onFailure: printNote,
    }).load();
    if (failure !== null) reading.problems.push(failure);
  }
  if (reading.problems.length > 0) throw configErrorOf(file, reading, "docs/scheduling.md");
  for (const line of reading.notes) printNote(`${file}, ${line}`);
  if (profiles.every(({ schedulerName }) => schedulerName !== "default-scheduler")) {
    printNote(`${file} has no profile default-scheduler: pods that name no scheduler stay Pending`);
  }
  return profiles;
}

function withModulesIn(directory: string, profile: ProfileSettings): ProfileSettings {
  const userPlugins = profile.userPlugins?.map((each) => ({ ...each, module: resolve(directory, each.module) }));
  return userPlugins === undefined ? profile : { ...profile, userPlugins };
}
