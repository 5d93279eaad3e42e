/** The abridged apiserver gives every client the same object, so no informer may modify one. */
import assert from "node:assert/strict";
import type { CustomResourceDefinition } from "../../api/gen/types.ts";
import { customResourceDefinitions } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { customKindsOf } from "../../experiments/engine/setup/conditions.ts";
import { virtualSubject } from "../../experiments/engine/subjects/virtual.ts";

Deno.test("the abridged simulation lists a CRD with its schema after the controllers have seen it", async () => {
  const text = JSON.stringify({
    ...experimentFormat,
    cluster: { controlPlanes: 1, workers: 1 },
    steps: [{ sleep: "1s" }],
  });
  const { request } = must((await readExperiment(text, "a.yaml")).variants[0]?.cluster, "the file has a cluster");
  await using subject = await virtualSubject(request, [], 1, { isAbridged: true });
  const openAPIV3Schema = { type: "object" };
  const kinds = await subject.drive(async () => {
    await subject.client.create<CustomResourceDefinition>(customResourceDefinitions, {
      metadata: { name: "sites.example.com" },
      spec: {
        group: "example.com",
        names: { kind: "Site", plural: "sites" },
        scope: "Namespaced",
        versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
      },
    });
    await subject.platform.timers.sleep(5_000);
    return await customKindsOf(subject.client);
  });
  assert.deepEqual(kinds.find(({ info }) => info.kind === "Site")?.schema, openAPIV3Schema);
});
