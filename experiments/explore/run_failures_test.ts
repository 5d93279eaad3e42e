/** The ways in which a run ends without a comparison. A shell stands in for the operator. */
import assert from "node:assert/strict";
import { createTestKeys } from "../../cluster/compat/envtest/mod.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { operatorUser } from "./injector.ts";
import { type Baseline, runScenario, type RunSettings } from "./run.ts";

const baseline: Baseline = { states: [], masked: new Set(), watched: new Set(), pauseMs: 10 };
const keys = await createTestKeys(operatorUser);

async function run(script: string, known: Baseline | null, given: Partial<RunSettings> = {}) {
  const directory = await Deno.makeTempDir();
  try {
    const settings: RunSettings = {
      scenario: { setup: [], steps: [], ignore: [] },
      command: ["sh", "-c", script],
      mode: "api",
      keys,
      directory,
      restMs: 10,
      settleMs: 10,
      waitMs: 60_000,
      signal: new AbortController().signal,
      ...given,
    };
    return await runScenario(settings, [], known, createDenoPlatform({ component: "test", logSink() {} }));
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

Deno.test("an operator that ends is an error without faults, and is otherwise restarted five times", async () => {
  await assert.rejects(run("exit 3", null), { message: /ended with exit code 3/, hint: /printed nothing/ });
  const { failure, crashes, story } = await run("exit 3", baseline);
  assert.deepEqual([failure?.reason, crashes], ["crashes", 6]);
  assert.deepEqual(story.slice(0, 2), [
    "The operator starts",
    "  the operator ends with exit code 3, and starts again",
  ]);
});

Deno.test("an operator that never connects is an error without faults, and otherwise hangs", async () => {
  await assert.rejects(run("exec sleep 60", null, { waitMs: 50 }), /sent no request within 0.05 s/);
  assert.equal((await run("exec sleep 60", baseline, { waitMs: 50 })).failure?.reason, "hangs");
});

Deno.test("a refused object of the set-up is an error, also in a run with faults", async () => {
  const configMap = (name: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } });
  const scenario = { setup: [configMap("sound"), configMap("Not_A_Name")], steps: [], ignore: [] };
  await assert.rejects(run("exit 3", baseline, { scenario }), /ConfigMap Not_A_Name was refused/);
});

Deno.test("the values of Secrets are masked in an operator's output and in differences", async () => {
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "db" }, stringData: { key: "made-up-value" } };
  const given = { scenario: { setup: [secret], steps: [], ignore: [] } };
  const script = "echo password made-up-value; exit 3";
  await assert.rejects(run(script, null, given), { hint: "its last output:\npassword ***(1)" });
  const states = [new Map([["Secret default/db", new Map()]])];
  const { output, failure } = await run(script, { ...baseline, states }, given);
  assert.match(output, /^password \*{3}\(1\)$/m);
  assert.equal(failure?.differences.find(({ field }) => field === "data.key")?.actual, '"***(1)"');
});
