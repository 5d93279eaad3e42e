/**
 * Builds `dist/`, the npm package's program: JavaScript with unchanged line numbers, and type declarations. npm runs this
 * (`prepare`) before packing a checkout or installing from a repository. The manual and the examples ship as they are.
 */
import { globSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { manualPage } from "../../cli/man.ts";
import { manualText } from "../../cli/man_words.ts";
import { verbs } from "../../cli/verbs/mod.ts";
import { envtestEntries } from "../../cluster/directory/bundle.ts";
import { bundleAddOn, bundleComponents, bundleEntries, minify } from "../../cluster/directory/bundler.ts";
import { buildIdFile, ownProgram } from "../../cluster/directory/program.ts";
import { sourceVersion } from "../../cluster/directory/sources.ts";
import { addOnDefinitions } from "../../cluster/host/addons/addon_list.ts";
import {
  buildPage,
  buildSite,
  builtPageDirectory,
  builtSiteDirectory,
  pageDirectory,
} from "../../cluster/host/addons/dashboard_page.ts";
import { exists, readTextIfPresent } from "../../cluster/system/mod.ts";
import * as uplotFiles from "../../experiments/report/uplot_files.ts";
import { packagedBundle, packagedEnvtestBundle } from "../../platform/program/mod.ts";
import { repositoryRoot, sourceFiles } from "../files.ts";
import { edgesOf, readGraph } from "../layers.ts";
import { filesOf, rewriteImportsToJs, stripTypes } from "./compile.ts";
import { declarationsOf } from "./declarations.ts";
import { demoLicences } from "./demo_licences.ts";
import { packageProblems, runtimeImports, writeApiModelTypings } from "./manifest.ts";
import { deno, licencesOf, vendorDependencies } from "./vendor.ts";

/** The library entry points. package.json exports each of them. */
const libraries = [
  "mod.ts",
  "cluster/npm/on_node.ts",
  "client/mod.ts",
  "client/read_kubeconfig.ts",
  "platform/node/mod.ts",
  "api/resources.ts",
] as const;

/** These files are started by their path, so no import leads to them. */
const programs: readonly RegExp[] = [
  /^cluster\/main\.ts$/,
  /^cluster\/npm\/launcher\.ts$/,
  /^cluster\/npm\/kind_launcher\.ts$/,
  /^cluster\/entry\/[a-z]\w*\.ts$/,
  /^kubelet\/images\/\w+\.ts$/,
  /^experiments\/engine\/run\/virtual_thread\.ts$/,
  /^experiments\/engine\/kubernetes\/\w+_main\.ts$/,
];

/** @throws if a pattern matches nothing, because the package would silently lack a program that has moved */
function programsAmong(sources: readonly string[]): string[] {
  const unmatched = programs.find((pattern) => !sources.some((path) => pattern.test(path)));
  if (unmatched !== undefined) throw new Error(`no source file matches the program ${unmatched}`);
  return sources.filter((path) => programs.some((pattern) => pattern.test(path)));
}

async function build(root: string): Promise<string> {
  const read = (path: string) => Deno.readTextFileSync(`${root}/${path}`);
  const entryPoints = programsAmong(sourceFiles(root));
  const edges = edgesOf(await readGraph(root, [...libraries, ...entryPoints]), root);
  const files = filesOf([...libraries, ...entryPoints], edges);
  const settings = JSON.parse(read("deno.json"));
  const from = (paths: readonly string[]) => edges.filter((edge) => paths.includes(edge.from));
  const problems = packageProblems(JSON.parse(read("package.json")), settings, from(filesOf(libraries, edges)));
  if (problems.length > 0) throw new Error(`package.json: ${problems.join("; ")}`);

  const target = `${root}/dist`;
  await Deno.remove(target, { recursive: true }).catch(() => {});
  const write = async (path: string, content: string | Uint8Array) => {
    const to = `${target}/${path}`;
    await Deno.mkdir(to.slice(0, to.lastIndexOf("/")), { recursive: true });
    await Deno.writeFile(to, typeof content === "string" ? new TextEncoder().encode(content) : content);
  };
  for (const path of files) {
    if (path.endsWith(".ts")) await write(path.replace(/ts$/, "js"), stripTypes(read(path)));
    else await write(path, await Deno.readFile(`${root}/${path}`));
  }
  for (const [path, text] of await declarationsOf(libraries, root)) {
    await write(path.replace(/ts$/, "d.ts"), rewriteImportsToJs(text));
  }
  for (const [name, gzipped] of await buildPage()) await write(`${builtPageDirectory}/${name}.gz`, gzipped);
  for (const path of globSync("examples/demo/**/*.yaml", { cwd: root })) await write(path, read(path));
  await writeApiModelTypings(write);
  // Reports embed uPlot as text and never run it, so the package holds that text instead of a bundle of the library.
  await write(
    "experiments/report/uplot_files.js",
    Object.entries(uplotFiles).map(([name, text]) => `export const ${name} = ${JSON.stringify(text)};\n`).join(""),
  );
  const imports = runtimeImports(settings, from(files));
  const { uplot: _, ...bundledImports } = imports;
  const vendored = {
    version: sourceVersion(ownProgram),
    nodeModulesDir: "none",
    lock: false,
    imports: await vendorDependencies(root, target, bundledImports),
  };
  await write("deno.json", JSON.stringify(vendored, null, 2));
  const pageImports = JSON.parse(read(`${pageDirectory}/deno.json`)).imports;
  const licences = await licencesOf(root, imports);
  const pageLicences = await licencesOf(`${root}/${pageDirectory}`, pageImports);
  await write("vendor/LICENSES.txt", licences);
  await write(`${builtPageDirectory}.LICENSES.txt`, pageLicences);
  const site = new Map(await buildSite());
  site.set("LICENSES.txt", new Uint8Array(gzipSync(await demoLicences(root))));
  for (const [name, gzipped] of site) await write(`${builtSiteDirectory}/${name}.gz`, gzipped);
  // Fails if anything that is started would need a download.
  await deno(
    target,
    "cache",
    "--quiet",
    "--no-npm",
    "--no-remote",
    "--config=deno.json",
    ...entryPoints.map((path) => path.replace(/ts$/, "js")),
  );
  await writeBundles(target);
  await write("sauropod.1", manualPage(verbs, { ...manualText, version: settings.version }));
  await write(buildIdFile, `${settings.version}-${await digestOf(target)}`);
  return `dist: ${files.length} modules, version ${vendored.version}`;
}

/** Bundles the components, envtest and the add-ons' images, so that an installed package needs no bundler or network. */
async function writeBundles(target: string): Promise<void> {
  const components = `${target}/${packagedBundle}`;
  const envtest = `${target}/${packagedEnvtestBundle}`;
  const addOns = `${target}/cluster/entry`;
  await Deno.mkdir(components);
  await bundleComponents(ownProgram, components);
  await minify(ownProgram, components);
  await Deno.mkdir(envtest);
  await bundleEntries(ownProgram, envtestEntries, envtest);
  await minify(ownProgram, envtest);
  for (const [name, { program }] of Object.entries(addOnDefinitions)) {
    if (program !== undefined) await bundleAddOn(ownProgram, name, addOns);
  }
  await minify(ownProgram, addOns, ".bundle.js");
}

/** Returns a short hash of the paths and contents of all files in a directory. */
async function digestOf(directory: string): Promise<string> {
  const paths: string[] = [];
  const walk = (inside: string) => {
    for (const { name, isDirectory } of Deno.readDirSync(`${directory}/${inside}`)) {
      if (isDirectory) walk(`${inside}${name}/`);
      else paths.push(inside + name);
    }
  };
  walk("");
  const parts = paths.sort().flatMap((path) => [path, Deno.readFileSync(`${directory}/${path}`)]);
  const digest = await crypto.subtle.digest("SHA-256", await new Blob(parts).arrayBuffer());
  return new Uint8Array(digest).toHex().slice(0, 10);
}

/** Returns the names, sizes and modification times of all files that a build may read. */
function inputStamps(root: string, inside = ""): string[] {
  return [...Deno.readDirSync(`${root}/${inside}`)].flatMap(({ name, isDirectory }) => {
    const path = inside + name;
    if (name.startsWith(".") || /^(dist|node_modules|package-lock\.json|[^/]+\.tgz)$/.test(path)) return [];
    if (isDirectory) return inputStamps(root, `${path}/`);
    const { size, mtime } = Deno.lstatSync(`${root}/${path}`);
    return [`${path} ${size} ${mtime?.getTime()}`];
  });
}

/** Builds unless nothing has changed since the last build. npm runs `prepare` twice when it installs from a repository. */
async function buildIfStale(root: string): Promise<string> {
  const record = `${root}/.cache/dist.txt`;
  const inputs = [Deno.version.deno, ...inputStamps(root).sort()].join("\n");
  const state = async () => `${await digestOf(`${root}/dist`)}\n${inputs}`;
  if (exists(`${root}/dist`) && await readTextIfPresent(record) === await state()) return "dist: up to date";
  const summary = await build(root);
  await Deno.mkdir(`${root}/.cache`, { recursive: true });
  await Deno.writeTextFile(record, await state());
  return summary;
}

if (import.meta.main) console.log(await buildIfStale(repositoryRoot()));
