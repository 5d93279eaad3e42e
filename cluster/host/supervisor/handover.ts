import type { ProcessId } from "../../../platform/mod.ts";
import type { ComponentStatus } from "./control.ts";
import { layout } from "../../directory/mod.ts";
import { identify, isAlive, readTextIfPresent, writeTextAtomic } from "../../system/mod.ts";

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
    const process = status.pid === null ? null : identify(status.pid);
    return process === null ? [] : [{ process, status }];
  });
  await writeTextAtomic(`${directory}/${layout.handover}`, JSON.stringify(running) + "\n");
  return running;
}

/** Reads and removes the handover file, and returns the processes that still run. */
export async function takeHandover(directory: string): Promise<InheritedProcess[]> {
  const path = `${directory}/${layout.handover}`;
  const text = await readTextIfPresent(path);
  if (text === null) return [];
  await Deno.remove(path);
  // `writeHandover` wrote this file.
  return (JSON.parse(text) as InheritedProcess[]).filter(({ process }) => isAlive(process));
}
