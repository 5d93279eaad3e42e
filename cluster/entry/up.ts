// The bundled entry for `up` and `start`. `cluster/main.ts` uses it if the bundle is up to date.
import { runVerb } from "../../cli/frame.ts";
import { start } from "../../cli/verbs/start.ts";
import { up } from "../../cli/verbs/up.ts";
import { lockCurrentBundle } from "../directory/own_bundle.ts";

/** @returns the exit code */
export function run(args: readonly string[]): Promise<number> {
  lockCurrentBundle();
  return runVerb([up, start], args);
}
