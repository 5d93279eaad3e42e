/** Runs a scenario, and reduces each command's output to what a program may rely on: its exit code and its fields. */
import { isRecord, tryParseJson } from "../../base/json.ts";
import { root, run, succeeded, TestHome } from "../e2e/harness.ts";
import { releasedFiles } from "../long/released.ts";
import type { Scenario } from "./scenarios.ts";

export interface Outcome {
  readonly exitCode: number;
  /** Each field has its place first, as in `out/report.json .runs[].seed` or `stdout column NAME`. */
  readonly fields: readonly string[];
  readonly stderr: string;
}

/** The keys of these maps are data, such as the name of an error or a resource. */
const dataMaps = /\.(errors|labels|nemesis)$/;

function pathsOf(value: unknown, path: string): string[] {
  if (Array.isArray(value)) return [path, ...value.flatMap((item) => pathsOf(item, `${path}[]`))];
  if (!isRecord(value) || dataMaps.test(path)) return [path];
  return [
    path,
    ...Object.entries(value).flatMap(([key, each]) => /^\w+$/.test(key) ? pathsOf(each, `${path}.${key}`) : []),
  ];
}

function fieldsOf(place: string, text: string): string[] {
  const [header = ""] = text.split("\n", 1);
  const json = tryParseJson(text);
  const fields = typeof json === "object" && json !== null
    ? pathsOf(json, "")
    // A program may read a CSV file's columns by their position.
    : place.endsWith(".csv")
    ? header.split(",").map((title, i) => `column ${i + 1} ${title}`)
    : /^[A-Z][A-Z -]+$/.test(header)
    ? header.split(/ {2,}/).map((title) => `column ${title}`)
    : [];
  return [...new Set(fields)].map((field) => `${place} ${field}`.trim());
}

/** Returns the files that a command has written into its directory or one below, with their fields, and removes reports. */
async function writtenFields(directory: string): Promise<string[]> {
  const found = succeeded(
    await run("find", [".", "-maxdepth", "2", "-type", "f", "-not", "-path", "./examples/*"], { cwd: directory }),
  );
  // A finding's experiment is named after the finding, and a script of the site after its content.
  const files = found.split("\n").map((path) => path.slice(2)).filter((path) =>
    /\.(json|csv|html|xml|sarif|md)$/.test(path)
  );
  const fields = await Promise.all(files.map(async (file) => {
    const text = await Deno.readTextFile(`${directory}/${file}`);
    await Deno.remove(`${directory}/${file}`);
    return [file, ...file.startsWith("site/") ? [] : fieldsOf(file, text)];
  }));
  return fields.flat();
}

/** @param program whose CLI runs the commands: the scenario's own release, or this working tree */
export async function outcomesOf({ release, commands }: Scenario, program: "released" | "current"): Promise<Outcome[]> {
  const released = await releasedFiles(release);
  const tree = program === "released" ? `${released}/` : root;
  await using test = await TestHome.make({ SAUROPOD_RUNTIME: "" });
  const cwd = `${test.home}/work`;
  await Deno.mkdir(cwd);
  succeeded(await run("cp", ["-r", `${released}/examples`, cwd]));
  const cli = ["run", "--allow-all", "--quiet", "--no-check", `--config=${tree}deno.json`, `${tree}cluster/main.ts`];
  const outcomes: Outcome[] = [];
  for (const args of commands) {
    const { code, stdout, stderr } = args[0] === "kubectl"
      ? await test.kubectl(args.slice(2), { cwd })
      : await run(Deno.execPath(), [...cli, ...args], { cwd, env: test.env, timeoutMs: 600_000 });
    const fields = [...new Set([...fieldsOf("stdout", stdout), ...await writtenFields(cwd)])].sort();
    outcomes.push({ exitCode: code, fields, stderr });
  }
  return outcomes;
}
