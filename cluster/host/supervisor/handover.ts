import { tryParseJson } from "../../../base/json.ts";
import type { ProcessId } from "../../../platform/mod.ts";
import type { ComponentStatus } from "./control.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { identifyProcess, isAlive, readTextIfPresent, writeTransientFile } from "../../system/mod.ts";

/** Hands running components to a new supervisor. It needs only the old one's status, which every release reports. */

export interface InheritedProcess {
  readonly process: ProcessId;
  /** The last known status: components report only when it changes. */
  readonly status: ComponentStatus;
}

/** Records the running components in the cluster's directory, and returns them. */
export async function writeHandover(
  directory: string,
  components: readonly ComponentStatus[],
): Promise<InheritedProcess[]> {
  const running = components.flatMap((status) => {
    const process = status.pid === null ? null : identifyProcess(status.pid);
    return process === null ? [] : [{ process, status }];
  });
  await writeHandoverFile(directory, running);
  return running;
}

export function writeHandoverFile(directory: string, running: readonly InheritedProcess[]): Promise<void> {
  return writeTransientFile(`${directory}/${clusterPaths.handover}`, JSON.stringify(running) + "\n");
}

/** Reads and removes the handover file, and returns the processes that still run. */
export async function consumeHandoverFile(directory: string): Promise<InheritedProcess[]> {
  const path = `${directory}/${clusterPaths.handover}`;
  const text = await readTextIfPresent(path);
  if (text === null) return [];
  await Deno.remove(path);
  // `writeHandoverFile` wrote this file, which a loss of power may have damaged.
  return ((tryParseJson(text) ?? []) as InheritedProcess[]).filter(({ process }) => isAlive(process));
}
