/** The versions of Deno that Sauropod runs on. This file is loaded on older ones too, so it uses nothing recent. */
import { shownWord } from "../../base/shell.ts";

/**
 * The oldest version on which the tests pass, which docs/requirements.md states. Before it, a TLS server does not notice
 * a client that disconnects during an upload.
 */
export const oldestDeno = "2.9.5";
/** The version that CI runs and the npm package installs. */
export const pinnedDeno = "2.9.6";

/** Returns the sentence that refuses to run a task of deno.json on this version, or null if the version is supported. */
export function oldDenoRefusal(version: string, taskArgs: readonly string[]): string | null {
  if (version.localeCompare(oldestDeno, "en", { numeric: true }) >= 0) return null;
  const command = `npx -y deno@${pinnedDeno} task ${taskArgs.map(shownWord).join(" ")}`;
  return `Sauropod needs Deno ${oldestDeno} or later and this is ${version}, so run this instead: ${command}`;
}

/** Ends the process if its Deno is too old. Call it before loading other code, which would fail with a stack trace. */
export function exitOnOldDeno(taskArgs: readonly string[]): void {
  const refusal = oldDenoRefusal(Deno.version.deno, taskArgs);
  if (refusal === null) return;
  console.error(refusal);
  Deno.exit(1);
}
