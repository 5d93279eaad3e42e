import assert from "node:assert/strict";
import { type ExploreScenario, readScenario, stepText } from "./scenario.ts";

function object(kind: string, name: string): string {
  return `{ apiVersion: v1, kind: ${kind}, metadata: { name: ${name} } }`;
}

const files = {
  "crds/site.yaml": object("CustomResourceDefinition", "sites"),
  "crds/namespace.yml": object("Namespace", "shop"),
  "samples/b.yaml": object("Secret", "b"),
  "samples/a.yaml": object("Secret", "a"),
  "samples/kustomization.yaml": "resources: [a.yaml]",
  "samples/README.md": "# Samples",
};

async function read(text: string, { path = "scenario.yaml", crds = "" } = {}): Promise<ExploreScenario> {
  const directory = await Deno.makeTempDir();
  try {
    for (const folder of ["crds", "samples"]) await Deno.mkdir(`${directory}/${folder}`);
    for (const [name, content] of Object.entries({ ...files, "scenario.yaml": text })) {
      await Deno.writeTextFile(`${directory}/${name}`, content);
    }
    return await readScenario(`${directory}/${path}`, crds === "" ? undefined : `${directory}/${crds}`);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

Deno.test("a scenario takes files, directories and objects, and a step with both verbs deletes first", async () => {
  const { setup, steps, ignore } = await read(`setup: crds
steps:
  - { apply: [samples, ${object("ConfigMap", "c")}], delete: null }
  - { apply: samples/a.yaml, delete: samples/b.yaml }
ignore: [{ kind: Backup }, { field: status.count }]`);
  assert.deepEqual(setup.map(({ kind }) => kind), ["Namespace", "CustomResourceDefinition"]);
  assert.deepEqual(steps.map(stepText), ["apply Secret a, Secret b, ConfigMap c", "delete Secret b; apply Secret a"]);
  assert.deepEqual(ignore, [{ kind: "Backup", field: undefined }, { kind: undefined, field: "status.count" }]);
});

Deno.test("a directory of samples with --crds needs no scenario", async () => {
  const { setup, steps } = await read("", { path: "samples", crds: "crds" });
  assert.equal(setup.length, 2);
  assert.deepEqual(steps.map(stepText), ["apply Secret a", "apply Secret b", "delete Secret b", "delete Secret a"]);
  await assert.rejects(read("", { path: "samples", crds: "samples" }), /There is no CRD/);
});

Deno.test("a scenario with an empty step or a rule that ignores nothing is refused", async () => {
  await assert.rejects(read("steps: [{ apply: samples }, { apply: [] }]"), /step 2 has no objects/);
  await assert.rejects(read("steps: [samples]"), /step 1 must be a map/);
  for (const rule of ["{}", "{ kind: 1 }", "{ kind: A, field: 1 }", "{ kind: 1, field: a }"]) {
    await assert.rejects(read(`steps: [{ apply: samples }]\nignore: [${rule}]`), /needs a kind or a field/, rule);
  }
});
