/** Usage: `deno task soak:node-monitor [--virtual] [SCENARIO...]`. With `--virtual`, Kubernetes is left out. */
import { refuse } from "../kit/task.ts";
import { isMet, measure, scenarios } from "./scenarios.ts";

/** Kubernetes's writes are rate-limited and share the machine. It is below 1, so that counts must be exact. */
const slackS = 0.9;

const against = Deno.args.includes("--virtual") ? undefined : "kubernetes";
const names = Deno.args.filter((arg) => arg !== "--virtual");
let passed = 0;
let failed = 0;
for (const name of names.length > 0 ? names : Object.keys(scenarios)) {
  const scenario = scenarios[name];
  if (scenario === undefined) {
    refuse(`There is no scenario "${name}": choose from ${Object.keys(scenarios).join(", ")}`);
  }
  for (const { variant, figures } of await measure(scenario, { against })) {
    for (const figure of figures) {
      const isOk = isMet(figure, slackS);
      if (isOk) passed++;
      else failed++;
      const values = figure.values.toSorted((a, b) => a - b).map((value) => value.toFixed(1)).join(" ");
      console.log(`${isOk ? "ok    " : "FAILED"} ${name}, ${variant || "virtual"}: ${figure.name}: ${values}`);
    }
  }
}
console.log(`${passed} passed, ${failed} failed`);
Deno.exit(failed === 0 ? 0 : 1);
