/** The messages between a supervisor and a shared process, which runs several components (docs/adr/0064). */
import { utf8 } from "../../../base/bytes.ts";
import { clusterPaths } from "../../directory/portable.ts";

/** The name of a shared process's entry file and log, and its last argument. */
export const sharedProcessName = "shared";

/** A shared process does to one component what these signals would do to a process of its own. */
export type ComponentSignal = "SIGTERM" | "SIGKILL" | "SIGSTOP" | "SIGCONT";

export type SharedRequest =
  /** Starts the component unless it runs. */
  | { readonly op: "start"; readonly name: string }
  | { readonly op: "signal"; readonly name: string; readonly signal: ComponentSignal }
  /** Stops all other components. A new supervisor sends it, because it may not know all that its predecessor started. */
  | { readonly op: "keep"; readonly names: readonly string[] };

/** A shared process sends this when one of its components has ended. */
export interface ComponentExit {
  readonly name: string;
  readonly code: number;
  readonly signal: string | null;
}

export function sharedSocketOf(pid: number): string {
  return `${clusterPaths.run}/${sharedProcessName}-${pid}.sock`;
}

export function encodeSharedMessage(message: SharedRequest | ComponentExit): Uint8Array {
  return utf8(JSON.stringify(message));
}

/** Names each process of these components once: after its component, or `shared`, `shared-2` and so on if it has several. */
export function processNamesOf(
  components: readonly { readonly name: string; readonly pid: number | null }[],
): Map<number, string> {
  const names = new Map<number, string>();
  let shared = 0;
  for (const [pid, [first, ...others]] of Map.groupBy(components, ({ pid }) => pid)) {
    if (pid === null || first === undefined) continue;
    if (others.length === 0) names.set(pid, first.name);
    else names.set(pid, ++shared === 1 ? sharedProcessName : `${sharedProcessName}-${shared}`);
  }
  return names;
}
