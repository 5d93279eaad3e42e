// The entry point of the CLI, whose code is in cli/. Released scripts and shell completions run this path.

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

/** `up` and `start` need the bundle for the components anyway, and load their own code from it in a third of the time. */
async function loadBundled(verb: string | undefined): Promise<typeof import("./entry/up.ts") | null> {
  if (verb !== "up" && verb !== "start") return null;
  const [{ findBundled }, { ownProgram }, { pathToFileURL }] = await Promise.all([
    import("./directory/bundle.ts"),
    import("./directory/program.ts"),
    import("node:url"),
  ]);
  const file = findBundled(ownProgram, "up");
  return file === null ? null : await import(pathToFileURL(file).href);
}

async function run(args: readonly string[]): Promise<number> {
  const bundled = await loadBundled(args[0]);
  if (bundled !== null) return await bundled.run(args);
  const [{ runVerb }, { verbs }] = await Promise.all([import("../cli/frame.ts"), import("../cli/verbs/mod.ts")]);
  return await runVerb(verbs, args);
}

if (import.meta.main) {
  enterCallersDirectory();
  Deno.exit(await run(Deno.args));
}
