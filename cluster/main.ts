// The entry point of the CLI, whose code is in cli/. Released scripts and shell completions run this path.
import { runVerb } from "../cli/frame.ts";
import { verbs } from "../cli/verbs/mod.ts";

/** `deno task` works beside deno.json: paths are meant from where it was typed. */
function enterCallersDirectory(): void {
  const typedIn = Deno.env.get("INIT_CWD");
  if (typedIn === undefined || `${Deno.cwd()}/` !== new URL("..", import.meta.url).pathname) return;
  try {
    Deno.chdir(typedIn);
  } catch {
    // Gone, or closed to this user: no path is meant from there.
  }
}

if (import.meta.main) {
  enterCallersDirectory();
  Deno.exit(await runVerb(verbs, Deno.args));
}
