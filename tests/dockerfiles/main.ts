/**
 * `deno task soak:dockerfiles [FROM [TO]] [--answers FILE] [--show]`: generated Dockerfiles under BuildKit and under our
 * builder. The file keeps BuildKit's answers, and only the cases that it lacks are built there.
 */
import { existsSync } from "node:fs";
import { requires } from "../../platform/deno/test_tools.ts";
import { CommandLine, refuse } from "../kit/task.ts";
import { judge, keyOf, readAnswers } from "./answers.ts";
import { type Builder, openWorkspace, runCase } from "./builder.ts";
import { buildkitPrograms, startBuildkit } from "./buildkit.ts";
import { generateCase } from "./generate.ts";
import { openSauropod } from "./sauropod.ts";

const commandLine = new CommandLine("deno task soak:dockerfiles [FROM [TO]] [--answers FILE] [--show]");
const { positionals, values } = commandLine.flagsAndWords({ answers: { type: "string" }, show: { type: "boolean" } });
const seeds = commandLine.seeds(positionals, { lastByDefault: 500 });
const obstacle = Deno.uid() === 0 ? requires("busybox", ...buildkitPrograms) : "This task needs root";
if (obstacle !== null) refuse(obstacle);

const answers = values.answers !== undefined && existsSync(values.answers) ? await readAnswers(values.answers) : {};
const counts = new Map<string, number>();
let differing = 0;
await using stack = new AsyncDisposableStack();
const workspace = stack.use(await openWorkspace());
const sauropod = stack.use(await openSauropod(workspace, { checksArchive: true }));
let buildkit: Builder | undefined;
stack.defer(async () => {
  if (values.answers !== undefined) await Deno.writeTextFile(values.answers, `${JSON.stringify(answers, null, 2)}\n`);
});
for (const seed of seeds) {
  const generated = generateCase(seed);
  const ours = await runCase(workspace, sauropod, generated);
  const { kinds, differences } = await judge(generated, ours, async (asked) => {
    const key = keyOf(seed, asked);
    return answers[key] ??= await runCase(workspace, buildkit ??= stack.use(await startBuildkit(workspace)), asked);
  });
  for (const kind of kinds) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  if (differences.length === 0) continue;
  differing++;
  console.log([`seed ${seed} differs`, ...differences.slice(0, 12)].join("\n  "));
  if (values.show) console.log(`${generated.dockerfile}\n${JSON.stringify(generated.builds)}`);
}
for (const [kind, count] of [...counts].sort()) console.log(`${String(count).padStart(5)} builds: ${kind}`);
console.log(
  "Not compared: times, extended attributes, the history, the division into layers, and the reason if both refuse",
);
console.log(`${differing} of ${seeds.length} Dockerfiles differ`);
if (differing > 0) Deno.exitCode = 1;
