import assert from "node:assert/strict";
import { doubledTypeNames } from "./experiments_packages.ts";
import { violatedImportRule } from "./import_rules.ts";

function ruleOf(from: string, to: string): string | null {
  return violatedImportRule({ from: `experiments/${from}`, to: `experiments/${to}`, typeOnly: true });
}

Deno.test("a layer of experiments/ imports only those before it", () => {
  assert.equal(ruleOf("model/writes/a.ts", "input/dumps/b.ts"), null);
  assert.equal(ruleOf("model/writes/a.ts", "model/b.ts"), null);
  assert.match(ruleOf("input/a.ts", "model/b.ts") ?? "", /only those before it/);
  assert.match(ruleOf("engine/a.ts", "survey/mod.ts") ?? "", /only those before it/);
  assert.match(ruleOf("engine/a.ts", "mod.ts") ?? "", /surface/);
  assert.match(ruleOf("garage/a.ts", "objects/b.ts") ?? "", /no package/);
  assert.equal(ruleOf("model/a_test.ts", "survey/b.ts"), null);
});

Deno.test("a command of experiments/ imports any layer, and only the surface of another command", () => {
  assert.equal(ruleOf("survey/causes/a.ts", "model/placement/b.ts"), null);
  assert.equal(ruleOf("capacity/a.ts", "bench/mod.ts"), null);
  assert.equal(ruleOf("demo/a.ts", "survey/portable.ts"), null);
  assert.match(ruleOf("capacity/a.ts", "bench/input/mod.ts") ?? "", /mod\.ts/);
  assert.match(ruleOf("bench_command.ts", "bench/pipeline.ts") ?? "", /mod\.ts/);
});

Deno.test("doubledTypeNames() finds a name that two files export as a type, and no private type", () => {
  const sources = new Map([
    ["a.ts", "export interface Trial {}\ninterface Step {}\n"],
    ["b.ts", "export class Trial {}\nexport type Step = 1;\n"],
  ]);
  assert.deepEqual([...doubledTypeNames(sources)], [["Trial", ["a.ts", "b.ts"]]]);
});
