// The bundled entry for the verbs that start a cluster. `cluster/main.ts` uses it if the bundle is up to date.
import { runVerb } from "../../cli/frame.ts";
import { backupVerbs } from "../../cli/verbs/backup.ts";
import { kind } from "../../cli/verbs/kind.ts";
import { start } from "../../cli/verbs/start.ts";
import { up } from "../../cli/verbs/up.ts";
import { lockCurrentBundle } from "../directory/own_bundle.ts";

/** @returns the exit code */
export function run(args: readonly string[]): Promise<number> {
  lockCurrentBundle();
  return runVerb([up, start, kind, backupVerbs], args);
}
