import assert from "node:assert/strict";
import type { DeviceTaint, DeviceToleration, ResourceSlice } from "../../api/gen/types.ts";
import { formatTime } from "../../api/time.ts";
import { allocatedFinalizer } from "../../api/resource_claims.ts";
import { evictForTaints, reconcilePodClaims, releaseClaim } from "./resource_claim.ts";

Deno.test("device taint eviction waits for tolerationSeconds, and reads only a pool's newest ResourceSlices", () => {
  const effect = "NoExecute";
  const slice = (generation: number, taints: DeviceTaint[]): ResourceSlice => ({
    spec: { driver: "d", pool: { name: "p", generation, resourceSliceCount: 1 }, devices: [{ name: "x", taints }] },
  });
  const hot = slice(1, [{ key: "hot", effect, timeAdded: formatTime(0) }]);
  function after10s(tolerations: DeviceToleration[], slices = [hot]) {
    const results = [{ request: "r", driver: "d", pool: "p", device: "x", tolerations }];
    const claim = { spec: {}, status: { allocation: { devices: { results } } } };
    const { actions, requeueAfterMs } = evictForTaints(
      claim,
      [{ spec: { nodeName: "n", containers: [] } }],
      { slicesOf: () => slices, rules: [] },
      10_000,
    );
    return actions.at(-1)?.kind ?? requeueAfterMs;
  }
  assert.equal(after10s([{ key: "cold", effect }]), "delete");
  assert.equal(after10s([{ key: "hot", effect }]), undefined);
  assert.equal(after10s([{ key: "hot", effect, tolerationSeconds: 30 }]), 20_000);
  assert.equal(after10s([], [hot, slice(2, [])]), undefined);
});

Deno.test("releaseClaim() deallocates a ResourceClaim's devices first, and removes its finalizer after that write", () => {
  const status = { allocation: {}, reservedFor: [{ resource: "pods", name: "a", uid: "a" }] };
  const [freeing, releasing] = releaseClaim(
    { metadata: { finalizers: [allocatedFinalizer] }, spec: {}, status },
    new Set("a"),
  );
  assert.ok(freeing?.kind === "patch" && freeing.subresource === "status" && releasing?.kind === "patch");
  assert.deepEqual([releasing.patch, releasing.followsLast], [{ metadata: { finalizers: [] } }, true]);
});

Deno.test("reconcilePodClaims() truncates both the pod name and the claim name in a long ResourceClaim generateName", () => {
  const resourceClaims = [{ name: "e".repeat(18), resourceClaimTemplateName: "t" }];
  const [action] = reconcilePodClaims({
    pod: { metadata: { name: "p".repeat(60) }, spec: { containers: [], resourceClaims } },
    owned: [],
    claimNamed: () => undefined,
    templateNamed: () => ({ spec: { spec: {} } }),
  }).actions;
  assert.ok(action?.kind === "create");
  assert.match(action.object.metadata?.generateName ?? "", /^p{42}-e{12}$/);
});
