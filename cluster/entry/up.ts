// The bundled entry for the most frequent verbs. `cluster/main.ts` uses it if the bundle is up to date.
import { runVerb } from "../../cli/frame.ts";
import { backupVerbs } from "../../cli/verbs/backup.ts";
import { down } from "../../cli/verbs/down.ts";
import { kind } from "../../cli/verbs/kind.ts";
import { start } from "../../cli/verbs/start.ts";
import { status } from "../../cli/verbs/status.ts";
import { stop } from "../../cli/verbs/stop.ts";
import { up } from "../../cli/verbs/up.ts";

/** @returns the exit code */
export function run(args: readonly string[]): Promise<number> {
  return runVerb([up, start, status, stop, down, kind, backupVerbs], args);
}
