import type { PageFiles } from "../../../addons/dashboard/mod.ts";
import { isCompiled } from "../../../platform/program/mod.ts";
import { downloadTimeoutMs, failedError, runWithTimeout } from "../../system/mod.ts";
import { esbuildArgs, ownProgram } from "../../directory/mod.ts";
import { must } from "../../../base/assert.ts";
import { concatBytes, fromUtf8, utf8 } from "../../../base/bytes.ts";
import { baseName } from "../../../base/paths.ts";

/** The page is a separate Deno project, so that `up` does not download its dependencies, such as the editor. */
export const pageDirectory = "addons/dashboard/page";

/** The npm package's directory of prebuilt, gzipped page files. */
export const builtPageDirectory = "addons/dashboard/built";

const entries = ["main.tsx", "census_worker.ts"];
const styles = ["theme", "layout", "controls", "map", "stage", "demo", "lessons", "pictures", "phone"];

/** The Web Worker that runs the simulator for the virtual demo. */
export const workerEntry = "experiments/demo/browser/worker.ts";

/** Safari cannot parse `using`, and `deno bundle` takes no target, so esbuild rewrites the bundles in place. */
const lowerSyntaxArgs = [
  ...esbuildArgs,
  ...["--supported:using=false", "--minify", "--log-level=error", "--outdir=.", "--allow-overwrite"],
];

/** This module runs in a worker before its entry. */
export const workerPrelude = "platform/browser/prelude.ts";

/** The npm package's directory of the static demo's prebuilt, gzipped files. */
export const builtSiteDirectory = "experiments/demo/built";

/** Bundles the dashboard's page. This is fast enough that the output is not cached. */
export async function buildPage(): Promise<PageFiles> {
  if (isCompiled()) return await readBuilt(builtPageDirectory);
  return await bundlePage("index.html", entries);
}

/** Bundles the page and the worker of the static demo. The site also needs the plan of one demo. */
export async function buildSite(): Promise<PageFiles> {
  if (isCompiled()) return await readBuilt(builtSiteDirectory);
  const [page, worker] = await Promise.all([bundlePage("virtual.html", ["virtual.tsx"]), buildWorker()]);
  return new Map([...page, ...worker]);
}

async function bundlePage(html: string, scripts: readonly string[]): Promise<PageFiles> {
  const source = ownProgram.file(pageDirectory);
  const files = await bundleForBrowser("the dashboard", source, scripts);
  files.set(
    "style.css",
    concatBytes(await Promise.all(styles.map((name) => Deno.readFile(`${source}/styles/${name}.css`)))),
  );
  files.set("index.html", await Deno.readFile(`${source}/${html}`));
  files.set("icon.svg", await Deno.readFile(`${source}/icon.svg`));
  return await gzipped(files);
}

/**
 * Bundles a module worker. Its entry keeps its name, with .js, and loads the other files from beside itself. The
 * scheduler's WebAssembly and all other data are inside these files.
 * @param entry a path in a clone
 */
export async function buildWorker(entry = workerEntry): Promise<PageFiles> {
  const project = ownProgram.file("");
  const files = await bundleForBrowser("the simulator", project, [entry], { lowersSyntax: true });
  // The prelude has a bundle of its own, because the bundler does not keep the order in which shared chunks are run.
  const prelude = await bundleForBrowser("the simulator", project, [workerPrelude]);
  const name = baseName(entry).replace(/\.ts$/, ".js");
  files.set(name, concatBytes([utf8('import"./prelude.js";'), must(files.get(name), "the entry has a bundle")]));
  return await gzipped([...withZlibStandIn(files), ...prelude]);
}

/** The shell imports `node:zlib` for commands that the demo does not offer, and no browser could load that. */
function withZlibStandIn(files: PageFiles): PageFiles {
  const standIn = "export const constants = {}, gunzipSync = undefined, gzipSync = undefined;";
  const rewritten = [...files].map(([name, bytes]) =>
    [name, utf8(fromUtf8(bytes).replaceAll('from"node:zlib"', 'from"./zlib.js"'))] as const
  );
  return new Map([...rewritten, ["zlib.js", utf8(standIn)]]);
}

/** Returns the bundles by their names. @param project a directory with a deno.json */
async function bundleForBrowser(
  what: string,
  project: string,
  entries: readonly string[],
  { lowersSyntax = false } = {},
): Promise<Map<string, Uint8Array<ArrayBuffer>>> {
  const target = await Deno.makeTempDir({ prefix: "sauropod-page-" });
  try {
    const flags = ["--quiet", "--config=deno.json", "--frozen", "--platform=browser", "--minify", "--code-splitting"];
    await runDeno(what, project, ["bundle", ...flags, `--outdir=${target}`, ...entries]);
    if (lowersSyntax) {
      const bundles = (await Array.fromAsync(Deno.readDir(target))).map(({ name }) => name);
      await runDeno(what, target, [...lowerSyntaxArgs, ...bundles]);
    }
    const files = new Map<string, Uint8Array<ArrayBuffer>>();
    for await (const { name } of Deno.readDir(target)) files.set(name, await Deno.readFile(`${target}/${name}`));
    return files;
  } finally {
    await Deno.remove(target, { recursive: true });
  }
}

async function runDeno(what: string, cwd: string, args: string[]): Promise<void> {
  const options = { args, cwd, stdin: "null" } as const;
  const { success, stderr } = await runWithTimeout(
    `${what} to be bundled`,
    downloadTimeoutMs,
    ownProgram.deno,
    options,
  );
  if (success) return;
  throw failedError(`Cannot build ${what}:\n${new TextDecoder().decode(stderr).trim()}`, {
    hint: "the npm registry must be reachable the first time",
  });
}

async function readBuilt(path: string): Promise<PageFiles> {
  const directory = ownProgram.file(path);
  const files = new Map<string, Uint8Array<ArrayBuffer>>();
  for await (const { name } of Deno.readDir(directory)) {
    files.set(name.replace(/\.gz$/, ""), await Deno.readFile(`${directory}/${name}`));
  }
  return files;
}

async function gzipped(files: Iterable<readonly [string, Uint8Array<ArrayBuffer>]>): Promise<PageFiles> {
  const compressed = new Map<string, Uint8Array<ArrayBuffer>>();
  for (const [name, bytes] of files) {
    compressed.set(
      name,
      await new Response(new Blob([bytes]).stream().pipeThrough(new CompressionStream("gzip"))).bytes(),
    );
  }
  return compressed;
}
