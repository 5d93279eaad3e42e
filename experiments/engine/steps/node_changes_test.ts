import assert from "node:assert/strict";
import type { Node } from "../../../api/gen/types.ts";
import { nodes } from "../../../api/resources.ts";
import { serviceUnavailable } from "../../../api/status.ts";
import { createFakeApi } from "../../../client/testing.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { NodeChanges, undoJournalledChanges } from "./node_changes.ts";

Deno.test("an experiment's cleanup retries until the API is back, removes the node taint that it added, and keeps an edited one", async () => {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("here");
  const api = createFakeApi(platform);
  const taint = (key: string, value: string) => ({ key, value, effect: "NoSchedule" }) as const;
  await world.complete((async () => {
    await api.client.create<Node>(nodes, { metadata: { name: "n" }, spec: {} });
    const run = new NodeChanges(api.client, { disk: platform.disk, directory: "/a", owner: "run" });
    for (const key of ["a", "b"]) await run.taint("n", taint(key, "run"));
    const taints = [taint("a", "run"), taint("b", "user")];
    await api.client.patch(nodes, { name: "n" }, "merge", { spec: { taints } });
    let failures = 3;
    api.intercept = () => failures-- > 0 ? serviceUnavailable("starting") : null;
    await undoJournalledChanges("/a", api.client, platform);
  })());
  assert.deepEqual(api.objects<Node>(nodes)[0]?.spec?.taints, [taint("b", "user")]);
});
