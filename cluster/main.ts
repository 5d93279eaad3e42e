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

/**
 * Runs the most frequent verbs from the bundle, which `up` needs anyway and which loads three times faster.
 * @returns the exit code, or null for another verb, or if the sources have no bundle
 */
async function runBundled(args: readonly string[]): Promise<number | null> {
  if (!["up", "start", "status", "stop", "down", "kind", "backup"].includes(args[0] ?? "")) return null;
  const [{ EntryFileResolver }, { ownProgram }, { pathToFileURL }] = await Promise.all([
    import("./directory/bundle.ts"),
    import("./directory/program.ts"),
    import("node:url"),
  ]);
  // The resolver's lock keeps another command from deleting the bundle while this one loads it.
  using entries = new EntryFileResolver(ownProgram);
  const file = entries.bundled("up");
  if (file === null) return null;
  const bundled: typeof import("./entry/up.ts") = await import(pathToFileURL(file).href);
  return await bundled.run(args);
}

async function run(args: readonly string[]): Promise<number> {
  const exitCode = await runBundled(args);
  if (exitCode !== null) return exitCode;
  const [{ runVerb }, { verbs }] = await Promise.all([import("../cli/frame.ts"), import("../cli/verbs/mod.ts")]);
  return await runVerb(verbs, args);
}

if (import.meta.main) {
  exitOnOldDeno(["cluster", ...Deno.args]);
  endWithLauncher();
  enterCallersDirectory();
  Deno.exit(await run(Deno.args));
}
