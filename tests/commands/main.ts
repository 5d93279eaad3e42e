/**
 * `deno task soak:commands [TEXT]`: every bad value, and every step of every changing verb, against a live cluster.
 * With TEXT only the commands whose line or title begins with it; `values` and `kills` choose one half.
 */
import { TestHome } from "../e2e/harness.ts";
import { badCommands, tryBadCommands } from "./bad_values.ts";
import { populate } from "./fixture.ts";
import { interrupt, scenarios } from "./interruptions.ts";

const only = Deno.args.filter((word) => word !== "values" && word !== "kills");
const isChosen = (title: string) => only.length === 0 || only.some((text) => title.startsWith(text));
let passed = 0;
let failed = 0;

if (!Deno.args.includes("kills")) {
  await using test = await TestHome.make();
  await populate(test);
  const commands = badCommands(test).filter((command) => isChosen(command.join(" ")));
  const failures = await tryBadCommands(test, commands);
  console.log([...failures, `bad values: ${commands.length} commands`].join("\n\n"));
  passed = commands.length - failures.length;
  failed = failures.length;
}

// A cluster for each scenario, so that one failure does not fail those after it.
for (let index = 0, count = Deno.args.includes("values") ? 0 : 1; index < count; index++) {
  await using test = await TestHome.make();
  const all = scenarios(test);
  const scenario = all[index];
  count = all.length;
  if (scenario === undefined || !isChosen(scenario.title)) continue;
  await populate(test);
  try {
    let step = 1;
    while (await interrupt(test, scenario, step)) {
      step++;
      passed++;
    }
    if (step === 1) throw new Error(`${scenario.title} was never killed`);
    console.log(`${scenario.title}: ${step - 1} steps`);
  } catch (error) {
    failed++;
    console.log(error);
  }
}

console.log(`${passed} passed, ${failed} failed`);
Deno.exit(failed === 0 ? 0 : 1);
