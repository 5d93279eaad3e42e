import assert from "node:assert/strict";
import type { DeviceTaint, DeviceToleration, ResourceSlice } from "../../api/gen/types.ts";
import { formatTime } from "../../api/time.ts";
import { evictForTaints } from "./resource_claim.ts";

Deno.test("evictForTaints() waits for as long as a toleration says, and believes the newest slices of a pool alone", () => {
  const effect = "NoExecute";
  const slice = (generation: number, taints: DeviceTaint[]): ResourceSlice => ({
    spec: { driver: "d", pool: { name: "p", generation, resourceSliceCount: 1 }, devices: [{ name: "x", taints }] },
  });
  const hot = slice(1, [{ key: "hot", effect, timeAdded: formatTime(0) }]);
  function after10s(tolerations: DeviceToleration[], slices = [hot]) {
    const results = [{ request: "r", driver: "d", pool: "p", device: "x", tolerations }];
    const claim = { spec: {}, status: { allocation: { devices: { results } } } };
    const { actions, wakeAfterMs } = evictForTaints(
      claim,
      [{ spec: { nodeName: "n", containers: [] } }],
      () => slices,
      10_000,
    );
    return actions.at(-1)?.kind ?? wakeAfterMs;
  }
  assert.equal(after10s([{ key: "cold", effect }]), "delete");
  assert.equal(after10s([{ key: "hot", effect }]), undefined);
  assert.equal(after10s([{ key: "hot", effect, tolerationSeconds: 30 }]), 20_000);
  assert.equal(after10s([], [hot, slice(2, [])]), undefined);
});
