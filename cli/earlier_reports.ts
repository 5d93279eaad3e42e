/** Empties the reports that a command is about to replace, so that none outlives a refusal, a crash or a kill. */
import { parseArgs } from "node:util";
import { fromUtf8 } from "../base/bytes.ts";
import { hostPlatform } from "../cluster/system/mod.ts";
import type { ReportPlaces } from "./verb.ts";

/** These files of `--out` hold a verdict or its figures. */
const reportNames = ["report.json", "report.html", "junit.xml", "report.sarif", "summary.md", "data-items.json"];

/** Each of our formats has one of these marks. A file of the user's with the same name has none, and stays. */
const ownMarks = [
  /^ {2}"(?:green": (?:true|false)|dataItems": \[)/m,
  /^<!DOCTYPE html>\n<html lang="en"><meta charset="utf-8"><meta name="viewport" .*\n<title>/,
  /^<\?xml .*\n<testsuite name=".*" tests="\d+" failures="\d+" errors="0" skipped="\d+">\n/,
  /"name": "Sauropod survey"/,
  /^## Survey of /,
];

/** @param words the command's arguments, which are not parsed yet, because an invalid flag is a refusal too */
export async function emptyEarlierReports(places: ReportPlaces, words: readonly string[]): Promise<void> {
  const { files = [], defaultDirectory, except } = places;
  const options = Object.fromEntries(["out", ...files].map((name) => [name, { type: "string" } as const]));
  const { values, positionals } = parseArgs({ args: [...words], options, strict: false });
  if (values.help || values.h || except !== undefined && positionals.includes(except)) return;
  const directory = values.out ?? defaultDirectory;
  const paths = [
    ...typeof directory === "string" && directory !== "" ? reportNames.map((name) => `${directory}/${name}`) : [],
    ...files.map((name) => values[name]),
  ].filter((each) => typeof each === "string");
  // An earlier report can be an input, as it is for the survey's --accept.
  const others = Object.entries(values).filter(([name]) => !(name in options)).map(([, value]) => String(value));
  const inputs = await Promise.all([...positionals, ...others].map(regularFileOf));
  for (const path of paths) {
    const file = await regularFileOf(path);
    if (file === null || inputs.includes(file)) continue;
    const text = await hostPlatform.disk.readFile(file).then(fromUtf8).catch(() => "");
    // The command itself reports a place to which it cannot write.
    if (ownMarks.some((mark) => mark.test(text))) await Deno.truncate(file).catch(() => {});
  }
}

async function regularFileOf(path: string): Promise<string | null> {
  return await Deno.stat(path).then(({ isFile }) => isFile ? Deno.realPath(path) : null).catch(() => null);
}
