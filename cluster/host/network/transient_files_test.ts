import assert from "node:assert/strict";
import { clusterPaths } from "../../directory/mod.ts";
import { ScratchHome, specOf } from "../../testing.ts";
import { consumeHandoverFile } from "../supervisor/handover.ts";
import { readLinkedRanges, readPeers } from "./pod_network.ts";

Deno.test("the unsynced files that a start reads count as empty lists after a loss of power has damaged them", async () => {
  const files = [clusterPaths.peers, clusterPaths.linkedClusters, clusterPaths.handover];
  for (const content of ["", "\0".repeat(20), '["10.0.']) {
    using home = new ScratchHome(Object.fromEntries(files.map((file) => [`a/${file}`, content])));
    const spec = specOf({ name: "a" });
    assert.deepEqual(await readPeers(spec), []);
    assert.deepEqual(await readLinkedRanges(spec), []);
    assert.deepEqual(await consumeHandoverFile(`${home.path}/a`), []);
  }
});
