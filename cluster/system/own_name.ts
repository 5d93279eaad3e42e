import { isCompiled } from "../../platform/program/mod.ts";
import { pinnedDeno } from "./deno_version.ts";

/** The npm package's launcher sets this variable to the command by which it was started. */
export const commandEnvVar = "SAUROPOD_COMMAND";

/** Matches the CLI's name in messages, which are written with the form used in a source checkout. */
const commandPattern = /deno task (--quiet )?cluster\b/g;

/** The command name used in shell completion and help. */
export const programName = isCompiled() ? "sauropod" : "cluster";

/** Returns the command by which the user invokes the CLI, such as `sauropod` or `deno task cluster`. */
export function cliInvocation(
  env: { get(name: string): string | undefined } = Deno.env,
  module = import.meta.url,
): string {
  const fromLauncher = env.get(commandEnvVar);
  if (fromLauncher !== undefined && fromLauncher !== "") return fromLauncher;
  if (isCompiled(module)) return "sauropod";
  // npx sets this variable. In that case Deno is not on the user's PATH.
  return env.get("npm_command") === "exec" ? `npx -y deno@${pinnedDeno} task cluster` : "deno task cluster";
}

/** Rewrites the example commands in a message to the form that this user would type. */
export function withOwnCommand(text: string, command: string): string {
  return text.replaceAll(commandPattern, (_, quiet = "") => command.replace(/ task (?=cluster$)/, ` task ${quiet}`));
}
