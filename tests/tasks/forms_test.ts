import assert from "node:assert/strict";
import config from "../../deno.json" with { type: "json" };
import { needsVirtualMachine, rewritingTasks, smallestForms, startedByTests } from "./forms.ts";

type Task = string | { readonly command?: string; readonly dependencies?: readonly string[] };

const read = (path: string) => Deno.readTextFileSync(new URL(`../../${path}`, import.meta.url));

function tasksCalledIn(script: string): string[] {
  const code = script.replaceAll(/^\s*#.*/gm, "");
  const direct = [...code.matchAll(/deno task (?:--quiet )?([\w:-]+)/g)].map(([, name = ""]) => name);
  return [...direct, ...[...code.matchAll(/for task in ([^;]+);/g)].flatMap(([, names = ""]) => names.split(" "))];
}

function tasksThatCiMisses(tasks: Readonly<Record<string, Task>>): string[] {
  const definitions = new Map(
    Object.entries(tasks).map(([name, task]) => [name, typeof task === "string" ? { command: task } : task]),
  );
  const listed = [...Object.keys({ ...smallestForms, ...startedByTests }), ...rewritingTasks, ...needsVirtualMachine];
  assert.deepEqual(listed.filter((name) => !definitions.has(name)), [], "forms.ts names tasks that do not exist");
  const started = new Set(["ci", ...tasksCalledIn(read(".ci/run")), ...listed]);
  for (const name of started) {
    for (const called of tasksCalledIn(definitions.get(name)?.command ?? "")) started.add(called);
  }
  // A task without a command of its own is covered by its dependencies.
  const isCovered = ({ command, dependencies = [] }: Exclude<Task, string>) =>
    command === undefined && dependencies.every((each) => started.has(each));
  return [...definitions].flatMap(([name, task]) => started.has(name) || isCovered(task) ? [] : [name]);
}

Deno.test("CI runs every task of deno.json, either in full or as a minimal smoke run", () => {
  assert.deepEqual(tasksThatCiMisses(config.tasks), [], "give each a smallest form in tests/tasks/forms.ts");
  const added = { ...config.tasks, new: "deno run new.ts", group: { dependencies: ["lint", "new"] } };
  assert.deepEqual(tasksThatCiMisses(added), ["new", "group"]);
  for (const [name, file] of Object.entries(startedByTests)) {
    assert.match(read(file), new RegExp(`"task",\\s+"--quiet",\\s+"${name}"`), `${file} starts ${name}`);
  }
});
