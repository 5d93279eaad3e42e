import { dirname, resolve } from "node:path";
import { loadUserModules } from "../../../platform/deno/mod.ts";
import { LoadedPlugin, type ProfileSettings } from "../../../scheduler/mod.ts";
import { hostPlatform, readUserFile } from "../../system/mod.ts";
import { configErrorOf, ConfigReader } from "../config/mod.ts";
import { readSchedulerFormat } from "./scheduler_format.ts";

/** Reads a KubeSchedulerConfiguration and warns about ignored fields. @throws CliError listing all problems */
export async function readSchedulerProfiles(file: string, onNote: (line: string) => void): Promise<ProfileSettings[]> {
  const reading = new ConfigReader();
  const profiles = readSchedulerFormat(await readUserFile(file), reading).map((each) =>
    withModulesIn(dirname(file), each)
  );
  for (const plugin of reading.problems.length > 0 ? [] : profiles.flatMap(({ userPlugins = [] }) => userPlugins)) {
    const failure = await new LoadedPlugin(plugin, {
      modules: await loadUserModules(),
      clock: hostPlatform.clock,
      onFailure: onNote,
    }).load();
    if (failure !== null) reading.problems.push(failure);
  }
  if (reading.problems.length > 0) throw configErrorOf(file, reading, "docs/scheduling.md");
  for (const line of reading.notes) onNote(`${file}, ${line}`);
  if (profiles.every(({ schedulerName }) => schedulerName !== "default-scheduler")) {
    onNote(
      `${file} has no profile default-scheduler: pods that name no scheduler stay Pending, unless you run another`,
    );
  }
  return profiles;
}

function withModulesIn(directory: string, profile: ProfileSettings): ProfileSettings {
  const userPlugins = profile.userPlugins?.map((each) => ({ ...each, module: resolve(directory, each.module) }));
  return userPlugins === undefined ? profile : { ...profile, userPlugins };
}
