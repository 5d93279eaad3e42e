import type { PageFiles } from "../../../addons/dashboard/mod.ts";
import { isCompiled } from "../../../platform/program/mod.ts";
import { downloadTimeoutMs, failedError, runWithTimeout } from "../../system/mod.ts";
import { ownProgram } from "../../directory/mod.ts";

/** The page is a separate Deno project, so that `up` does not download its dependencies, such as the editor. */
export const pageDirectory = "addons/dashboard/page";

/** The npm package's directory of prebuilt, gzipped page files. */
export const builtPageDirectory = "addons/dashboard/built";

const entries = ["main.tsx", "census_worker.ts"];
const styles = ["theme", "layout", "controls", "map", "stage"];

/** Bundles the dashboard's page. This is fast enough that the output is not cached. */
export async function buildPage(): Promise<PageFiles> {
  if (isCompiled()) return await readBuiltPage();
  const source = ownProgram.file(pageDirectory);
  const target = await Deno.makeTempDir({ prefix: "sauropod-page-" });
  try {
    const flags = ["--quiet", "--config=deno.json", "--frozen", "--platform=browser", "--minify", "--code-splitting"];
    const { success, stderr } = await runWithTimeout(
      "the dashboard to be bundled",
      downloadTimeoutMs,
      ownProgram.deno,
      {
        args: ["bundle", ...flags, `--outdir=${target}`, ...entries],
        cwd: source,
        stdin: "null",
      },
    );
    if (!success) {
      throw failedError(`Cannot build the dashboard:\n${new TextDecoder().decode(stderr).trim()}`, {
        hint: "the npm registry must be reachable the first time",
      });
    }
    const files = new Map([["style.css", await gzipped(styles.map((name) => `${source}/styles/${name}.css`))]]);
    for (const name of ["index.html", "icon.svg"]) files.set(name, await gzipped([`${source}/${name}`]));
    for await (const { name } of Deno.readDir(target)) files.set(name, await gzipped([`${target}/${name}`]));
    return files;
  } finally {
    await Deno.remove(target, { recursive: true });
  }
}

async function readBuiltPage(): Promise<PageFiles> {
  const directory = ownProgram.file(builtPageDirectory);
  const files = new Map<string, Uint8Array<ArrayBuffer>>();
  for await (const { name } of Deno.readDir(directory)) {
    files.set(name.replace(/\.gz$/, ""), await Deno.readFile(`${directory}/${name}`));
  }
  return files;
}

async function gzipped(paths: readonly string[]): Promise<Uint8Array<ArrayBuffer>> {
  const whole = new Blob(await Promise.all(paths.map((path) => Deno.readFile(path))));
  return await new Response(whole.stream().pipeThrough(new CompressionStream("gzip"))).bytes();
}
