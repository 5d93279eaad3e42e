/** Builds the site. The generator is a project of its own, so that only this task and the static checks download it. */
import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { Command } from "commander";
import settings from "../../deno.json" with { type: "json" };
import { repositoryRoot } from "../files.ts";
import { demoLicences } from "../package/demo_licences.ts";
import { deno, licencesOf } from "../package/vendor.ts";
import { collectPages } from "./pages.ts";
import { reportsPage, sampleReports, writeReport } from "./reports.ts";
import { sauropod, scratchDirectory } from "./scratch.ts";

const root = repositoryRoot();
const generator = `${root}/tools/site/generator`;
const defaultOut = `${root}/.cache/site`;

function runGenerator(...args: string[]): Promise<string> {
  return deno(generator, "run", "--allow-all", "--quiet", "--config=deno.json", "--frozen", ...args);
}

async function writeManual(out: string, base: string): Promise<void> {
  // Vite finds packages by walking up from a page, so the pages must be below the generator's node_modules.
  await using source = await scratchDirectory({ dir: generator, prefix: ".build-" });
  const pages = collectPages(root, ["docs/README.md", "docs/demo.png"]);
  pages.set("index.md", await Deno.readTextFile(`${root}/tools/site/front_page.md`));
  pages.set("sample-reports.md", reportsPage());
  pages.set("public/icon.svg", await Deno.readFile(`${root}/addons/dashboard/page/icon.svg`));
  for (const name of ["NOTICE", "LICENSE"]) pages.set(`public/${name}.txt`, await Deno.readFile(`${root}/${name}`));
  for (const [path, content] of pages) {
    await Deno.mkdir(dirname(`${source.path}/${path}`), { recursive: true });
    await writeFile(`${source.path}/${path}`, content);
  }
  await runGenerator("build.ts", source.path, out, base);
}

async function writeDemoAndReports(out: string): Promise<void> {
  await using scratch = await scratchDirectory();
  await sauropod(scratch.path, ["demo", "--export", `${out}/demo`]);
  await Deno.writeTextFile(`${out}/demo/LICENSES.txt`, await demoLicences(root));
  for (const report of sampleReports) await writeReport(report, `${out}/reports`);
  const ofPlots = await licencesOf(root, { uplot: settings.imports.uplot });
  await Deno.writeTextFile(`${out}/LICENSES.txt`, `\n\n${ofPlots}`, { append: true });
}

const command = new Command("deno task site")
  .option("--base <path>", "the path at which the site will be served", "/")
  .option("--out <directory>", "a new or empty directory; by default, .cache/site is replaced")
  .option("--manual-only", "leave out the demo and the reports")
  .parse(Deno.args, { from: "user" });
const options = command.opts<{ base: string; out?: string; manualOnly?: true }>();
const base = `/${options.base}/`.replace(/\/+/g, "/");
if (!/^[\w/.~-]+$/.test(base) || /\/\.+\//.test(base)) {
  command.error("--base must be a path such as /sauropod/", { exitCode: 2 });
}
const out = resolve(options.out ?? defaultOut);
if (out === defaultOut) await rm(out, { recursive: true, force: true });
if (existsSync(out) && (!Deno.statSync(out).isDirectory || [...Deno.readDirSync(out)].length > 0)) {
  command.error(`Cannot write the site: ${out} is not an empty directory`, { exitCode: 2 });
}

await writeManual(out, base);
if (!options.manualOnly) await writeDemoAndReports(out);
const leftOut = options.manualOnly
  ? ["demo/index.html", ...sampleReports.map(({ name }) => `reports/${name}/report.html`)]
  : [];
console.log((await runGenerator("check_links.ts", out, base, ...leftOut)).trim());
console.log(`site: ${out}, to be served at ${base}`);
