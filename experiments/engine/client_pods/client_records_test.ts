import assert from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { pods } from "../../../api/resources.ts";
import { createFakeApi } from "../../../client/testing.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { recordClient, removeAbandonedClients } from "./client_records.ts";

Deno.test("removeAbandonedClients() deletes the client pod of a run that has ended, and no other pod", async () => {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("here");
  const api = createFakeApi(platform);
  await world.complete((async () => {
    for (const name of ["left", "running", "unrecorded"]) {
      await api.client.create<Pod>(pods, { metadata: { name, namespace: "default" }, spec: { containers: [] } });
    }
    const record = (name: string) => recordClient("/a", { namespace: "default", name }, platform.disk);
    await (await record("left")).close({ isRemoved: false });
    await record("running");
    const remove = () => removeAbandonedClients("/a", api.client, platform.disk);
    assert.deepEqual(await remove(), ["an experiment's client pod default/left"]);
    assert.deepEqual(await remove(), []);
  })());
  assert.deepEqual(api.objects<Pod>(pods).map(({ metadata }) => metadata?.name), ["running", "unrecorded"]);
});
