import assert from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { manifestText } from "../../../tests/kit/objects.ts";
import { experimentFormat } from "../experiment_file/fields.ts";
import { readExperiment } from "../experiment_file/read.ts";
import { prepareVariant } from "./prepare.ts";

Deno.test("prepareVariant() keeps a step's custom resource whose CRD an earlier step applies", async () => {
  const schema = { openAPIV3Schema: { type: "object" } };
  const definition = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "routes.a.example" },
    spec: {
      group: "a.example",
      scope: "Namespaced",
      names: { kind: "Route", plural: "routes" },
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
  };
  const route = { apiVersion: "a.example/v1", kind: "Route", metadata: { name: "r" } };
  const directory = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(`${directory}/crd.yaml`, manifestText([definition]));
    await Deno.writeTextFile(`${directory}/route.yaml`, manifestText([route]));
    const steps = [{ apply: "crd.yaml" }, { apply: "route.yaml" }];
    const file = JSON.stringify({ ...experimentFormat, cluster: { workers: 1 }, steps });
    const { variants } = await readExperiment(file, `${directory}/a.yaml`);
    const prepared = prepareVariant(must(variants[0], "a variant"), { isVirtual: false });
    const applied = prepared.steps.flatMap((step) => step.kind === "apply" ? step.objects : []);
    assert.deepEqual(applied.map(({ object }) => object.kind), ["CustomResourceDefinition", "Route"]);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
