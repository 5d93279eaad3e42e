import type { ProfileSettings } from "../../scheduler/mod.ts";
import { refusalOf } from "../config/read.ts";
import { Reading } from "../config/reading.ts";
import { readSchedulerFormat } from "../config/scheduler_format.ts";
import { readUserFile } from "../user_file.ts";
import { note } from "./output.ts";

/** The profiles of a KubeSchedulerConfiguration; what has no meaning here is told. @throws CliError with every problem */
export async function readProfiles(file: string): Promise<ProfileSettings[]> {
  const reading = new Reading();
  const profiles = readSchedulerFormat(await readUserFile(file), reading);
  if (reading.problems.length > 0) throw refusalOf(file, reading, "docs/scheduling.md");
  for (const line of reading.notes) note(`${file}, ${line}`);
  if (profiles.every(({ schedulerName }) => schedulerName !== "default-scheduler")) {
    note(`${file} has no profile default-scheduler: pods that name no scheduler stay Pending`);
  }
  return profiles;
}
