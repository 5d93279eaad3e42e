import { errorMessage } from "../../../base/errors.ts";
import type { Component } from "../../../platform/mod.ts";

/** The arguments of a stand-in's process, in this order. */
export interface StandInArgs {
  /** `etcd`, `kube-apiserver` or `standalone`. */
  readonly program: string;
  readonly mode: string;
  /** The program's own flags. */
  readonly args: readonly string[];
  /** Writes to stderr and to the log file, because envtest discards its subprocesses' output. */
  report(message: string): void;
}

const parentPollMs = 250;

/**
 * Runs a stand-in until SIGTERM, or until its parent is gone.
 * argv: the program; the parent's process ID; the mode; the log file, or ""; the program's flags.
 */
export async function runStandIn(start: (standIn: StandInArgs) => Promise<Component | void> | void): Promise<void> {
  const [program = "", parent, mode = "", logFile = "", ...args] = Deno.args;
  function report(message: string): void {
    try {
      if (logFile !== "") Deno.writeTextFileSync(logFile, `${program}: ${message}\n`, { append: true });
    } catch {
      // The directory is read-only or gone.
    }
    console.error(`${program}: ${message}`);
  }
  // Exit when reparented, which means that the parent died. Unlike PR_SET_PDEATHSIG, this works on macOS too.
  setInterval(() => String(Deno.ppid) === parent || Deno.exit(1), parentPollMs);
  let component: Component | void;
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    Deno.addSignalListener(signal, () => void Promise.resolve(component?.stop()).finally(() => Deno.exit(0)));
  }
  try {
    component = await start({ program, mode, args, report });
    await component?.ready;
  } catch (error) {
    report(`cannot start: ${errorMessage(error)}`);
    Deno.exit(1);
  }
}
