import { isCompiled } from "../platform/program/mod.ts";

/** The npm package's launcher sets this variable to the command by which it was started. */
export const commandVariable = "SAUROPOD_COMMAND";

/** Messages name the CLI as one calls it in a checkout with Deno installed. */
const written = /deno task (--quiet )?cluster\b/g;

/** The one word that the CLI is to a shell, and to its own help. */
export const ownWord = isCompiled() ? "sauropod" : "cluster";

/** How this program's user calls it: `npx sauropod`, `deno task cluster`. */
export function ownCommand(
  env: { get(name: string): string | undefined } = Deno.env,
  module = import.meta.url,
): string {
  const told = env.get(commandVariable);
  if (told !== undefined && told !== "") return told;
  if (isCompiled(module)) return "npx sauropod";
  // npx gives what it runs this variable, and a Deno that is on nobody's PATH.
  return env.get("npm_command") === "exec" ? "npx -y deno task cluster" : "deno task cluster";
}

/** A message with the commands in it as its reader types them. */
export function withOwnCommand(text: string, command: string): string {
  return text.replaceAll(written, (_, quiet = "") => command.replace("deno task ", `deno task ${quiet}`));
}
