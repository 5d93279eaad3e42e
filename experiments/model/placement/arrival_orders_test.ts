import assert from "node:assert/strict";
import { node, podsOf, requesting } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { ordersOf } from "./arrival_orders.ts";

Deno.test("ordersOf() tries the smallest pods first once, and fewer orders for many pods", () => {
  const pods = [1, 2, 3, 4, 5].map((cpu) => ({ pod: { spec: requesting(cpu) } }));
  assert.deepEqual(ordersOf(1, 5)[1]?.(pods.toReversed()), pods);
  assert.deepEqual([5, 5_000, 50_000].map((count) => ordersOf(1, count).length), [16, 4, 2]);
});

Deno.test("an answer says that it depends on the order of arrivals only if some orders fit and others do not", async () => {
  const depends = async (cpu: number) => {
    const pods = [1, 4].flatMap((size) => podsOf("Deployment", `size-${size}`, ["n0"], requesting(size)));
    const answer = answerIn(
      await benchOn([node("n0"), node("n1", { cpu }), node("n2", { cpu: 1 }), ...pods], { withoutNodes: ["n0"] }),
    );
    return /depends on the order in which the pods arrive: in \d+ of 16 orders/.test(JSON.stringify(answer));
  };
  assert.deepEqual([await depends(3), await depends(4), await depends(5)], [false, true, false]);
});
