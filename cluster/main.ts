// The entry point of the CLI, whose code is in cli/. Released scripts and shell completions run this path.
import { endWithLauncher } from "./system/launcher.ts";
import { exitOnOldDeno } from "./system/deno_version.ts";

/** Changes to the user's directory, because `deno task` runs commands in the directory of deno.json. */
function enterCallersDirectory(): void {
  const invocationDirectory = Deno.env.get("INIT_CWD");
  if (invocationDirectory === undefined || `${Deno.cwd()}/` !== new URL("..", import.meta.url).pathname) return;
  try {
    Deno.chdir(invocationDirectory);
  } catch {
    // The directory is deleted or inaccessible, so no relative path can refer to it.
  }
}

/** Loads the most frequent verbs from the bundle, which `up` needs anyway and which loads three times faster. */
async function loadBundled(verb = ""): Promise<typeof import("./entry/up.ts") | null> {
  if (!["up", "start", "status", "stop", "down", "kind", "backup"].includes(verb)) return null;
  const [{ findBundledEntry }, { ownProgram }, { pathToFileURL }] = await Promise.all([
    import("./directory/bundle.ts"),
    import("./directory/program.ts"),
    import("node:url"),
  ]);
  const file = findBundledEntry(ownProgram, "up");
  return file === null ? null : await import(pathToFileURL(file).href);
}

async function run(args: readonly string[]): Promise<number> {
  const bundled = await loadBundled(args[0]);
  if (bundled !== null) return await bundled.run(args);
  const [{ runVerb }, { verbs }] = await Promise.all([import("../cli/frame.ts"), import("../cli/verbs/mod.ts")]);
  return await runVerb(verbs, args);
}

if (import.meta.main) {
  exitOnOldDeno(["cluster", ...Deno.args]);
  endWithLauncher();
  enterCallersDirectory();
  Deno.exit(await run(Deno.args));
}
