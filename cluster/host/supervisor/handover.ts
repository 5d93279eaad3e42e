import type { ProcessId } from "../../../platform/mod.ts";
import type { ComponentStatus } from "./control.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { identifyProcess, isAlive, readTextIfPresent, writeTextAtomic } from "../../system/mod.ts";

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
  await writeTextAtomic(`${directory}/${clusterPaths.handover}`, JSON.stringify(running) + "\n");
  return running;
}

/** Reads and removes the handover file, and returns the processes that still run. */
export async function consumeHandoverFile(directory: string): Promise<InheritedProcess[]> {
  const path = `${directory}/${clusterPaths.handover}`;
  const text = await readTextIfPresent(path);
  if (text === null) return [];
  await Deno.remove(path);
  // `writeHandover` wrote this file.
  return (JSON.parse(text) as InheritedProcess[]).filter(({ process }) => isAlive(process));
}
