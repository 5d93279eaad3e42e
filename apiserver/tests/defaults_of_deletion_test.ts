import assert from "node:assert/strict";
import { kindOf } from "../../api/kinds/mod.ts";
import { jobs, pathOf, replicaSets, replicationControllers, type ResourceInfo } from "../../api/resources.ts";
import { start } from "../testing.ts";

Deno.test("deleting a Job or ReplicationController orphans its pods by default, with a warning for Jobs", async () => {
  await using server = await start();
  const finalizers = async (info: ResourceInfo, options?: Record<string, unknown>) => {
    const path = pathOf(info, "default");
    assert.equal((await server.post(path, { metadata: { name: "x" }, ...kindOf(info).example })).code, 201);
    const answer = await server.delete(`${path}/x`, options);
    const { metadata } = (await server.get(`${path}/x`)).body;
    // The garbage collector would do so.
    if (metadata.finalizers !== undefined) await server.patch(`${path}/x`, { metadata: { finalizers: null } });
    return { kept: metadata.finalizers, warning: answer.headers.get("warning") ?? "" };
  };
  const job = await finalizers(jobs);
  assert.deepEqual(job.kept, ["orphan"]);
  assert.match(
    job.warning,
    /child pods are preserved by default when jobs are deleted; set propagationPolicy=Background/,
  );
  assert.deepEqual(await finalizers(jobs, { propagationPolicy: "Background" }), { kept: undefined, warning: "" });
  assert.deepEqual(await finalizers(replicationControllers), { kept: ["orphan"], warning: "" });
  assert.deepEqual(await finalizers(replicaSets), { kept: undefined, warning: "" });
});
