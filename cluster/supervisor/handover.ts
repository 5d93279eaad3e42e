import type { ComponentStatus } from "./control.ts";
import { layout, readTextIfPresent, writeTextAtomic } from "../home.ts";
import { identify, isAlive, type ProcessId } from "../host/processes.ts";

/**
 * How running components pass from one supervisor to the next. It asks nothing of the first but its status, which every
 * released version tells.
 */

export interface Inherited {
  readonly process: ProcessId;
  /** Components tell how they stand only when that changes. */
  readonly status: ComponentStatus;
}

/** @param directory the cluster's own @returns those that have a process */
export async function writeHandover(directory: string, components: readonly ComponentStatus[]): Promise<Inherited[]> {
  const running = components.flatMap((status) => {
    const process = status.pid === null ? null : identify(status.pid);
    return process === null ? [] : [{ process, status }];
  });
  await writeTextAtomic(`${directory}/${layout.handover}`, JSON.stringify(running) + "\n");
  return running;
}

/** What was left and still runs; once. */
export async function takeHandover(directory: string): Promise<Inherited[]> {
  const path = `${directory}/${layout.handover}`;
  const text = await readTextIfPresent(path);
  if (text === null) return [];
  await Deno.remove(path);
  return (JSON.parse(text) as Inherited[]).filter(({ process }) => isAlive(process)); // as written above
}
