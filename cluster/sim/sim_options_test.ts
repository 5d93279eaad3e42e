import assert from "node:assert/strict";
import { readSimOptions } from "./sim_cluster.ts";

Deno.test("a simulation takes a whole number of workers and an odd number of control planes, up to their limits", async () => {
  for (const counts of [{ workers: 1, controlPlanes: 7 }, { workers: 224, controlPlanes: 1 }]) {
    await readSimOptions({ seed: 1, ...counts });
  }
  for (const workers of [0, 1.5, 225]) {
    await assert.rejects(readSimOptions({ seed: 1, workers }), { name: "RangeError", message: /workers .* 1 to 224$/ });
  }
  for (const controlPlanes of [2, 1.5, 9]) {
    await assert.rejects(readSimOptions({ seed: 1, controlPlanes }), { name: "RangeError", message: /controlPlanes/ });
  }
});
