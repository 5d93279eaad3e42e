/** Assembles the static site of a demo, and writes it to a directory. */
import { dirname, resolve } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import type { PageFiles } from "../../addons/dashboard/mod.ts";
import { stringifyWithBigints } from "../../api/codec/json.ts";
import { items } from "../../base/json.ts";
import { ownVersion } from "../../cluster/directory/mod.ts";
import { buildSite } from "../../cluster/host/addons/mod.ts";
import { parseObjectOrEmpty, readUserFile, systemFailure, usageError } from "../../cluster/system/mod.ts";
import { programFile } from "../../platform/program/mod.ts";
import { refuseToReplace, writeFiles } from "../report/output_files.ts";
import { plainCluster } from "../survey/mod.ts";
import { requirePlayable } from "./check_tour.ts";
import type { DemoPlan, SitePlan } from "./plan.ts";
import { type PlanOptions, readPlan } from "./read_plan.ts";
import { sitePlanOf } from "./site_plan.ts";
import { readTour } from "./tour_files.ts";

/** This file lists the others, so that the next export replaces and removes only what an export has written. */
const listName = "sauropod-site.json";

/** A manifest that begins with this line is part of a lesson, and is published without redaction. */
const publishMark = "# sauropod: publish";

/** @throws CliError for a bad file */
export async function readSitePlan(options: PlanOptions, onNote: (line: string) => void): Promise<SitePlan> {
  const plan = await readPlan(options, "virtual time", onNote);
  if (options.tour !== undefined) await requirePlayable(plan, onNote);
  const titles = plan.steps.flatMap(({ title, lesson }) => lesson ? [title.en] : []);
  const repeated = titles.find((title, i) => titles.indexOf(title) !== i);
  if (repeated !== undefined) {
    throw usageError(`Two lessons have the title "${repeated}", by which a reader's progress is saved`);
  }
  // The texts and the tasks of the course count on three nodes.
  const isBuiltIn = options.tour === undefined && options.file === undefined && options.workers === 3;
  const course = isBuiltIn ? await readTour(programFile("examples/demo/course")) : [];
  const texts = new Map([
    ...await publicTextsOf(plan, onNote),
    ...await publicTextsOf({ ...plan, steps: course }, () => {}),
  ]);
  const cluster = await plainCluster({ controlPlanes: 3, workers: 6, zones: 3, timers: "upstream" });
  return { ...sitePlanOf({ ...plan, course }, (path) => texts.get(path)), survey: { cluster, version: ownVersion() } };
}

/** Returns the texts of Sauropod's own examples and of the marked manifests, by their absolute paths. */
async function publicTextsOf(
  { objects, steps }: DemoPlan,
  onNote: (line: string) => void,
): Promise<Map<string, string>> {
  const examples = resolve(programFile("examples/demo"));
  const ofLessons = steps.flatMap(({ objects, lesson }) => lesson ? [...objects, ...lesson.offered] : []);
  const applied = steps.flatMap((each) => each.steps).flatMap((each) => each.kind === "apply" ? each.objects : []);
  const all = [...objects, ...steps.flatMap((each) => each.objects), ...applied, ...ofLessons];
  const texts = new Map<string, string>();
  for (const path of new Set(all.map(({ file }) => resolve(file)))) {
    // The objects of a pipe, a chart or a kustomization have no file of their own.
    const text = await Deno.stat(path).then(({ isFile }) => isFile, () => false) ? await readUserFile(path) : "";
    const [firstLine = ""] = text.split("\n", 1);
    if (dirname(path) === examples) texts.set(path, text);
    else if (firstLine.trim() === publishMark) {
      texts.set(path, text.slice(firstLine.length + 1));
      onNote(`${path} is published as it is, with all its values and comments`);
    } else if (ofLessons.some(({ file }) => resolve(file) === path)) {
      onNote(`${path} is redacted; begin it with the line "${publishMark}" to keep its commands and values`);
    }
  }
  return texts;
}

/** Returns the gzipped files of the site. @throws CliError */
export async function siteOf(options: PlanOptions, onNote: (line: string) => void): Promise<PageFiles> {
  const plan = await readSitePlan(options, onNote);
  return new Map([...await buildSite(), ["demo.json", new Uint8Array(gzipSync(stringifyWithBigints(plan)))]]);
}

/** @throws CliError if that would replace a file which no export has written, or if the directory cannot be written */
export async function writeSite(directory: string, files: PageFiles): Promise<void> {
  await refuseToReplace(`${directory}/${listName}`, '{"files":', "--export");
  const list = parseObjectOrEmpty(await Deno.readFile(`${directory}/${listName}`).catch(() => new Uint8Array()));
  const earlier = new Set(items(list["files"]).map(String).filter((name) => /^\w[\w.-]*$/.test(name)));
  const names = new Set(files.keys());
  for (const name of names.difference(earlier)) await refuseToReplace(`${directory}/${name}`, null, "--export");
  const writeList = (all: ReadonlySet<string>) =>
    writeFiles(directory, { [listName]: JSON.stringify({ files: [...all] }) });
  // The list comes first, so that an export that is killed can be repeated.
  await writeList(names.union(earlier));
  try {
    for (const [name, gzipped] of files) await Deno.writeFile(`${directory}/${name}`, gunzipSync(gzipped));
  } catch (cause) {
    throw usageError(`Cannot write to ${directory}: ${systemFailure(cause).reason}`, { cause });
  }
  for (const name of earlier.difference(names)) await Deno.remove(`${directory}/${name}`).catch(() => {});
  await writeList(names);
}
